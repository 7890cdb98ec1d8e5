using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Chooses the epoch and members that gateways get for a moving shard. Gateways and workers must agree on the epoch, so
/// gateways get the newest epoch that the shard's leader is believed to know.
/// </summary>
internal static class EpochPublication
{
    /// <summary>
    /// Returns the shard after a heartbeat of its leader. The result has the membership to publish, and notes that this
    /// leader was sent the newest epoch.
    /// </summary>
    public static Shard AfterLeaderHeartbeat(Shard shard, ulong leaderId, ulong reportedEpoch)
    {
        var move = shard.Move!;
        if (!move.WasNewestEpochSentTo(leaderId))
        {
            // The response to this heartbeat delivers the newest epoch, so gateways can have it at once.
            var moveWithEpochSent = move with { ServedLeaderId = leaderId };
            return shard with { Published = Shard.PublishCurrent, Move = moveWithEpochSent };
        }

        // A heartbeat without an epoch does not show whether the earlier response arrived.
        if (reportedEpoch == 0)
        {
            return shard;
        }

        if (reportedEpoch < shard.Epoch)
        {
            // The response was lost, so gateways get the epoch that the leader knows.
            return shard with { Published = FindMembership(move, reportedEpoch) };
        }

        return shard with { Published = Shard.PublishCurrent };
    }

    // The move's earlier memberships are sorted by epoch. Among the epochs 4 and 6, a search for 5 finds 4. A search
    // for 3 falls back to the oldest, which is also 4. Without earlier memberships, the result is null, which
    // stands for the current membership.
    private static Membership? FindMembership(ShardMove move, ulong epoch)
    {
        var found = move.Earlier.FirstOrDefault();
        foreach (var earlier in move.Earlier)
        {
            if (earlier.Epoch <= epoch)
            {
                found = earlier;
            }
        }

        return found;
    }
}
