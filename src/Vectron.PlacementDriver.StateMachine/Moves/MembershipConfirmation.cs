using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Moves;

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
            var updated = confirmed with { Move = move.WithoutEarlierMemberships() };
            MoveSteps.EnterPhase(draft, updated, MovePhase.CatchingUp);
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

        // The move's evidence is still that of earlier heartbeats. The epoch in this heartbeat must not count: a worker
        // reads its member list before its epoch, so the list may be older than that epoch.
        var hadLeaderReportedEpochEarlier = shard.Move!.GetEvidence(leaderId).ShownEpoch >= shard.Epoch;
        if (!hadLeaderReportedEpochEarlier)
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

    // The source cannot confirm its own removal. A promotion that came with the removal must have happened too.
    private static bool ConfirmsSourceLeft(ShardMove move, ulong leaderId, ShardMembershipReport membership) =>
        leaderId != move.SourceId
        && !membership.Members.Contains(move.SourceId)
        && membership.Learners?.Contains(move.TargetId) != true;
}
