using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>
/// Delays the repair of a shard that has only just regained its majority. After a widespread outage, workers return one
/// by one. An early repair would remove a replica that is about to return, and a removed replica can never rejoin its
/// group.
/// </summary>
/// <remarks>
/// The repair waits until a majority of the replicas have been back long enough. A worker that was silent for two
/// minutes must be back for two minutes, and the down timeout is the upper limit. That time is stored in
/// <c>Worker.LastReturn</c> when the worker returns.
/// </remarks>
internal static class GracePeriod
{
    // Two special times on the cluster clock, which sort before and after all real times.
    private const long LongAgo = 0;
    private const long Never = long.MaxValue;

    /// <summary>Returns the time, on the cluster clock, at which the grace period for a dead replica ends.</summary>
    /// <returns>
    /// 0 if the repair need not wait: the period has ended, the disk is lost, or the feature level has no such period.
    /// <see cref="long.MaxValue"/> if the shard has no live majority.
    /// </returns>
    public static long FindEndUnixMs(IPlacementState state, Shard shard, ulong deadWorkerId)
    {
        if (state.FeatureLevel < Level3.ReturningWorkers)
        {
            return LongAgo;
        }

        var deadReplica = state.GetReplica(shard, deadWorkerId);
        if (deadReplica.IsDiskLost)
        {
            return LongAgo;
        }

        var declaredDeadUnixMs = deadReplica.DeathDeadlineUnixMs;
        var memberGraceEnds = shard.Replicas
            .Where(id => id != shard.LearnerId)
            .Select(id => GetGraceEndUnixMs(state.GetReplica(shard, id), declaredDeadUnixMs));

        // For example, of the times 10:01, 10:05 and Never, the first two make a majority, so the period ends at 10:05.
        var majority = (shard.VoterCount / 2) + 1;
        var endUnixMs = memberGraceEnds.Order().ElementAt(majority - 1);
        return endUnixMs > state.ClockUnixMs ? endUnixMs : LongAgo;
    }

    // When one member has been back long enough.
    private static long GetGraceEndUnixMs(in Replica member, long otherDeclaredDeadUnixMs)
    {
        if (!member.IsLive)
        {
            return Never;
        }

        if (member.Worker!.LastReturn is not { } lastReturn)
        {
            return LongAgo;
        }

        // A later silence does not count, because a flapping member could then delay the repair forever.
        var fellSilentBeforeOtherWasDead = lastReturn.SilentFromUnixMs < otherDeclaredDeadUnixMs;
        return fellSilentBeforeOtherWasDead ? lastReturn.GraceUntilUnixMs : LongAgo;
    }
}
