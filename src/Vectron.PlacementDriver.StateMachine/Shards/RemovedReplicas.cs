using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>
/// Records the replicas that their group has removed without this driver's order, as when the old driver finishes a
/// move after an import. Such a replica names no leader, and its shard's leader does not list it as a member.
/// </summary>
/// <remarks>
/// The record drops nothing, because a worker deletes a shard that leaves its list. An operator drops the replica with
/// a freeze, whose end adopts the reported members.
/// </remarks>
internal static class RemovedReplicas
{
    /// <summary>Whether the shard still lists a replica that its group has removed.</summary>
    public static bool Exist(Shard shard) => shard.Outsiders is not null && FindWorkerIds(shard).Any();

    /// <summary>The workers of those replicas.</summary>
    public static IEnumerable<ulong> FindWorkerIds(Shard shard) => shard.Replicas.Where(id => Include(shard, id));

    /// <summary>Whether the group has removed a worker's replica. Allocates nothing.</summary>
    public static bool Include(Shard shard, ulong workerId)
    {
        foreach (var outsider in shard.Outsiders ?? [])
        {
            if (outsider.WorkerId == workerId)
            {
                return outsider.IsRemoved == true;
            }
        }

        return false;
    }

    /// <summary>Applies the member lists of a heartbeat. The caller must first record its shard leaders.</summary>
    /// <remarks>From feature level 13 on, the lists have node ids, and may name some that the state lacks.</remarks>
    public static void ApplyHeartbeat(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        // A frozen state is expected to be outdated, and has its own record of the members.
        if (draft.FeatureLevel < Level8.RemovedReplicas || draft.Freeze is not null)
        {
            return;
        }

        foreach (var report in heartbeat.Memberships)
        {
            // A restored move may wait for a source that the group has long removed. Lower levels skip every move.
            if (draft.FindShard(report.ShardId) is { Outsiders: not null } shard
                && (shard.Move is null || draft.FeatureLevel >= Level13.VerifiedGroups))
            {
                ApplyReport(draft, shard, heartbeat, report);
            }
        }
    }

    private static void ApplyReport(
        PlacementDraft draft, Shard shard, RecordHeartbeat heartbeat, ShardMembershipReport report)
    {
        var stored = shard.Outsiders ?? [];
        var updated = stored
            .Select(each => each with { IsRemoved = IsMissing(draft, shard, report, each.WorkerId) ? true : null })
            .ToArray();
        if (!updated.SequenceEqual(stored) && IsCurrent(draft, shard, heartbeat, report))
        {
            draft.Put(shard with { Outsiders = [.. updated] });
        }
    }

    // The group is expected to lack the member that a move adds or removes, which may never have joined.
    private static bool IsMissing(PlacementDraft draft, Shard shard, ShardMembershipReport report, ulong workerId)
    {
        var isChanging = shard.Move switch
        {
            { IsRollBack: true } or { Phase: MovePhase.Removing } => shard.Move.SourceId == workerId,
            { Phase: MovePhase.Adding } => shard.Move.TargetId == workerId,
            _ => false,
        };
        return !isChanging && !IsListed(draft, shard, report, workerId);
    }

    private static bool IsListed(PlacementDraft draft, Shard shard, ShardMembershipReport report, ulong workerId)
    {
        var hasNodeIds = draft.FeatureLevel >= Level13.VerifiedGroups;
        return report.Members.Contains(hasNodeIds ? shard.GetNodeId(workerId) : workerId);
    }

    private static bool IsCurrent(
        PlacementDraft draft, Shard shard, RecordHeartbeat heartbeat, ShardMembershipReport report)
    {
        var isFromLeader = shard.LeaderId == heartbeat.WorkerId && IsListed(draft, shard, report, heartbeat.WorkerId);
        if (!isFromLeader || report.ConfigChangeId < shard.ConfigChangeId)
        {
            return false;
        }

        // A leader that has not got the current list may have yet to add the replica.
        return ShardReport.Of(heartbeat, shard.Id).Progress.ShardEpoch >= shard.Epoch;
    }
}
