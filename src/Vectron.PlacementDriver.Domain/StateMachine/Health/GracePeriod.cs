using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Health;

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
    /// 0 if the period has already ended, or if the dead replica's disk is lost. <see cref="long.MaxValue"/> if the
    /// shard has no live majority.
    /// </returns>
    public static long FindEndUnixMs(IPlacementState state, Shard shard, ulong deadWorkerId)
    {
        if (state.FeatureLevel < FeatureLevels.ReturningWorkers)
        {
            return LongAgo;
        }

        var deadReplica = state.GetReplica(shard, deadWorkerId);
        if (deadReplica.IsDiskLost)
        {
            return LongAgo;
        }

        var diedUnixMs = deadReplica.DeathDeadlineUnixMs;
        var backLongEnoughTimes =
            shard.Replicas.Select(id => GetBackLongEnoughAtUnixMs(state.GetReplica(shard, id), diedUnixMs));

        // For example, of the times 10:01, 10:05 and Never, the first two make a majority, so the period ends at 10:05.
        var majority = (shard.Replicas.Length / 2) + 1;
        var endUnixMs = backLongEnoughTimes.Order().ElementAt(majority - 1);
        return endUnixMs > state.ClockUnixMs ? endUnixMs : LongAgo;
    }

    private static long GetBackLongEnoughAtUnixMs(in Replica replica, long diedUnixMs)
    {
        if (!replica.IsLive)
        {
            return Never;
        }

        if (replica.Worker!.LastReturn is not { } lastReturn)
        {
            return LongAgo;
        }

        // This worker's outage delays the repair only if it began before the dead replica died. Otherwise a flapping
        // member could delay the repair forever.
        var beganBeforeDeath = lastReturn.SilentFromUnixMs < diedUnixMs;
        return beganBeforeDeath ? lastReturn.GraceUntilUnixMs : LongAgo;
    }
}
