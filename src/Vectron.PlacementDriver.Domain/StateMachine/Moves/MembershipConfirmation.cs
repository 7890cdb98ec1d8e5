using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Ends a move's phase Adding or Removing once the shard's leader reports the changed members.</summary>
internal static class MembershipConfirmation
{
    /// <summary>Applies the member list of a moving shard, which its leader reports every 15 s.</summary>
    public static void Apply(PlacementDraft draft, Shard shard, ulong leaderId, ShardMembershipReport membership)
    {
        if (!ConfirmsCurrentMembers(shard, leaderId, membership))
        {
            return;
        }

        var move = shard.Move!;
        var confirmed = shard with { ConfigChangeId = membership.ConfigChangeId };
        if (move.Phase == MovePhase.Adding)
        {
            // The leader has confirmed the current members, so the earlier memberships can be discarded.
            MoveSteps.EnterPhase(draft, confirmed with { Move = move with { Earlier = [] } }, MovePhase.CatchingUp);
        }
        else if (move.Phase == MovePhase.Removing && ConfirmsSourceLeft(move, leaderId, membership))
        {
            MoveSteps.ReleaseSource(draft, confirmed);
        }
        else
        {
            draft.Put(confirmed);
        }
    }

    private static bool ConfirmsCurrentMembers(Shard shard, ulong leaderId, ShardMembershipReport membership)
    {
        // An outdated list may come from a former leader.
        var isOutdated = membership.ConfigChangeId < shard.ConfigChangeId;
        if (isOutdated)
        {
            return false;
        }

        // A worker reads the member list before the epoch, so a heartbeat's list may be older than its epoch. Only an
        // epoch from an earlier heartbeat counts. The move's evidence does not include this heartbeat yet.
        var hasLeaderReportedCurrentEpoch = shard.Move!.GetEvidence(leaderId).ShownEpoch >= shard.Epoch;
        if (!hasLeaderReportedCurrentEpoch)
        {
            return false;
        }

        foreach (var replica in shard.Replicas)
        {
            if (!membership.Members.Contains(replica))
            {
                return false;
            }
        }

        return true;
    }

    // The source cannot confirm its own removal.
    private static bool ConfirmsSourceLeft(ShardMove move, ulong leaderId, ShardMembershipReport membership) =>
        leaderId != move.SourceId && !membership.Members.Contains(move.SourceId);
}
