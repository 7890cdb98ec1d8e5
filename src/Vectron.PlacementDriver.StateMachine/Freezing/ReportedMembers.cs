using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>Records the members and epochs that workers report for their shards while the cluster is frozen.</summary>
/// <remarks>
/// A worker that reports a shard's members claims to lead that shard. If the driver does not know the worker as a
/// member, it is a <em>stranger</em>. The state may come from a backup that was taken before the shard moved there. But
/// the stranger may also belong to another cluster with the same shard ids, so its claim needs confirmation.
/// Below the feature level <c>ConfirmedFreezes</c>, a stranger is believed without it.
/// <para>A shard stores one confirmed stranger in <see cref="Shard.NamedLeaderId"/>, and one unconfirmed claimant in
/// <see cref="Shard.ClaimedById"/>.</para>
/// <para>This class reads node ids as they were reported, because the group may have ids that the state never gave
/// out.</para>
/// </remarks>
internal static class ReportedMembers
{
    /// <summary>The worker that a reported node id belongs to.</summary>
    public static ulong GetWorkerId(IPlacementState state, ulong nodeId) =>
        state.FeatureLevel >= Level12.Rejoins ? NodeId.GetWorkerId(nodeId) : nodeId;

    public static void Record(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var needsConfirmation = draft.FeatureLevel >= Level2.ConfirmedFreezes;
        if (needsConfirmation)
        {
            RecordConfirmedStrangers(draft, heartbeat);
        }

        // Epochs are recorded only after a restore, because routes then use the workers' epochs (see RestoredRoute).
        if (draft.Freeze?.EpochsRaisedBy is not null && draft.FindWorker(heartbeat.WorkerId) is { } sender)
        {
            EpochReports.Record(draft, NodeIdTranslation.Translate(draft, sender, heartbeat));
        }

        foreach (var report in heartbeat.Memberships)
        {
            var group = ToGroup(draft, heartbeat.WorkerId, report);
            if (FindShardIfReportIsValid(draft, group, report) is not { } shard)
            {
                continue;
            }

            // A worker erases its copy for an adopted node id, so a list must be right about its own sender.
            if (group.GetNodeId(heartbeat.WorkerId) != GetOwnNodeId(heartbeat, shard.Id))
            {
                continue;
            }

            if (needsConfirmation && !IsMemberOrConfirmedStranger(shard, heartbeat.WorkerId))
            {
                // An unconfirmed claim blocks the end of the freeze.
                RecordClaimIfNone(draft, shard, heartbeat.WorkerId);
            }
            else
            {
                RecordGroupAndSettleClaim(draft, shard, group, report);
            }
        }
    }

    private static ulong GetOwnNodeId(RecordHeartbeat heartbeat, ulong shardId) => (heartbeat.Nodes ?? [])
        .Where(report => report.ShardId == shardId)
        .Select(report => report.NodeId)
        .FirstOrDefault(heartbeat.WorkerId);

    /// <summary>Splits a member list into worker ids and node ids.</summary>
    public static ReportedGroup ToGroup(PlacementDraft draft, ulong senderId, ShardMembershipReport report)
    {
        var group = new ReportedGroup(senderId, [.. report.Members.Select(nodeId => GetWorkerId(draft, nodeId))])
        {
            LearnerId = report.Learners is [var learner, ..] ? GetWorkerId(draft, learner) : null,
        };
        return group.Members.SequenceEqual(report.Members) ? group : group with { NodeIds = report.Members };
    }

    // A known member confirms a stranger's claim by naming it as leader.
    private static void RecordConfirmedStrangers(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        foreach (var (shardId, leaderNodeId) in LeaderViews.Of(heartbeat))
        {
            var leaderId = GetWorkerId(draft, leaderNodeId);
            var namesLeader = leaderId != 0;
            if (!namesLeader || draft.FindShard(shardId) is not { Retiring: false } shard)
            {
                continue;
            }

            var memberNamesStranger = IsKnownMember(shard, heartbeat.WorkerId) && !IsKnownMember(shard, leaderId);
            if (memberNamesStranger && shard.NamedLeaderId != leaderId)
            {
                draft.Put(shard with { NamedLeaderId = leaderId });
            }
        }
    }

    private static bool IsKnownMember(Shard shard, ulong workerId) => shard.IndexOfMember(workerId) >= 0;

    private static bool IsMemberOrConfirmedStranger(Shard shard, ulong workerId) =>
        IsKnownMember(shard, workerId) || shard.NamedLeaderId == workerId;

    private static Shard? FindShardIfReportIsValid(
        PlacementDraft draft, ReportedGroup group, ShardMembershipReport report)
    {
        if (!group.Members.Contains(group.LeaderId))
        {
            return null;
        }

        if (draft.FindShard(report.ShardId) is not { Retiring: false } shard)
        {
            return null;
        }

        if (!ShardReport.IsPlausibleIndex(report.ConfigChangeId))
        {
            return null;
        }

        var hasDuplicates = group.Members.Distinct().Count() != group.Members.Length;
        var namesFormerReplica = group.Members.Any(id => group.GetNodeId(id) < shard.GetNodeId(id));
        return hasDuplicates || namesFormerReplica ? null : shard;
    }

    private static void RecordClaimIfNone(PlacementDraft draft, Shard shard, ulong claimantId)
    {
        if (shard.ClaimedById is null)
        {
            draft.Put(shard with { ClaimedById = claimantId });
        }
    }

    private static void RecordGroupAndSettleClaim(
        PlacementDraft draft, Shard shard, ReportedGroup group, ShardMembershipReport report)
    {
        var isOutdated = report.ConfigChangeId < shard.ConfigChangeId;
        if (isOutdated)
        {
            return;
        }

        if (IsClaimantAmongMembers(shard, group))
        {
            // The claimant belongs to the group after all, so its claim no longer blocks the end of the freeze.
            draft.Put(shard with { Reported = group, ConfigChangeId = report.ConfigChangeId, ClaimedById = null });
            return;
        }

        var isRecorded = group.Equals(shard.Reported) && report.ConfigChangeId == shard.ConfigChangeId;
        if (!isRecorded)
        {
            draft.Put(shard with { Reported = group, ConfigChangeId = report.ConfigChangeId });
        }
    }

    private static bool IsClaimantAmongMembers(Shard shard, ReportedGroup group) =>
        shard.ClaimedById is { } claimantId && group.Members.Contains(claimantId);
}
