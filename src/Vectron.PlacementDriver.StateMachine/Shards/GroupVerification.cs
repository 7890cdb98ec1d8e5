using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>Tracks whether a shard's group is known to have the members and node ids that the state lists.</summary>
/// <remarks>
/// An outdated state may take a member for a stranger. A new node id would make that member erase its copy, so none is
/// given out while <see cref="Shard.IsGroupUnverified"/> is set.
/// </remarks>
internal static class GroupVerification
{
    /// <summary>Returns the shard with its group unverified, if the feature level knows that.</summary>
    public static Shard Require(IPlacementState state, Shard shard) =>
        state.FeatureLevel >= Level13.VerifiedGroups && !shard.Retiring
            ? shard with { IsGroupUnverified = true }
            : shard;

    /// <summary>Applies the untranslated member lists of a heartbeat, whose leaders are already recorded.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        // A frozen state has its own record of the members, which the end of the freeze compares.
        if (draft.FeatureLevel < Level13.VerifiedGroups || draft.Freeze is not null)
        {
            return;
        }

        foreach (var report in heartbeat.Memberships)
        {
            if (draft.FindShard(report.ShardId) is { Retiring: false } shard)
            {
                ApplyReport(draft, shard, heartbeat.WorkerId, report);
            }
        }
    }

    private static void ApplyReport(PlacementDraft draft, Shard shard, ulong senderId, ShardMembershipReport report)
    {
        var isCurrent = shard.LeaderId == senderId && report.ConfigChangeId >= shard.ConfigChangeId;
        if (!isCurrent)
        {
            return;
        }

        if (shard.IsGroupUnverified is null)
        {
            // Nodes that were reset to older data while all workers restarted see no other sign of that.
            if (NamesUnknownNodeId(shard, report))
            {
                draft.Put(Require(draft, shard));
            }

            return;
        }

        var group = ReportedMembers.ToGroup(draft, senderId, report);
        if (draft.GetReplica(shard, senderId).ClaimsToLead && MembershipAdoption.MatchesReplicas(shard, group))
        {
            draft.Put(shard with { IsGroupUnverified = null });
        }
    }

    // A lower id is that of a former replica, and shows only that the list is old.
    private static bool NamesUnknownNodeId(Shard shard, ShardMembershipReport report)
    {
        foreach (var nodeId in report.Members)
        {
            if (nodeId > shard.GetNodeId(NodeId.GetWorkerId(nodeId)))
            {
                return true;
            }
        }

        return false;
    }
}
