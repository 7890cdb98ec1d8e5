using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Delays the repair of a shard that has only just regained its majority. After a widespread outage, workers return one
/// by one. An early repair would remove a replica that is about to return, and a removed replica can never rejoin its
/// group.
/// </summary>
internal static class GracePeriod
{
    /// <summary>
    /// Returns the time, on the cluster clock, at which the grace period for a dead replica ends. The period ends once
    /// a majority of the shard's replicas have been back for long enough.
    /// </summary>
    /// <returns>
    /// 0 if the period has already ended, or if the dead replica's disk is lost. <see cref="long.MaxValue"/> if the
    /// shard has no live majority.
    /// </returns>
    public static long FindEndUnixMs(IPlacementState state, Shard shard, ulong deadWorkerId)
    {
        if (state.FeatureLevel < FeatureLevels.ReturningWorkers || state.FindWorker(deadWorkerId) is not { IsRetired: false } deadWorker)
        {
            return 0;
        }

        var diedUnixMs = state.GetReplica(shard, deadWorker).DeathDeadlineUnixMs;

        // Sort the times at which each replica will have been back long enough. At the middle time, a majority has.
        var endUnixMs = shard.Replicas.Select(GetGraceEndUnixMs).Order().ElementAt(shard.Replicas.Length / 2);
        return endUnixMs > state.ClockUnixMs ? endUnixMs : 0;

        // When a replica will have been back long enough: 0 if it causes no delay, long.MaxValue if it is not live.
        long GetGraceEndUnixMs(ulong workerId)
        {
            if (!state.IsLive(shard, workerId))
            {
                return long.MaxValue;
            }

            if (state.FindWorker(workerId)!.LastReturn is not { } lastReturn)
            {
                return 0;
            }

            // This worker's outage delays the repair only if it began before the dead replica died. Otherwise a
            // flapping member could delay the repair forever.
            var beganBeforeDeath = lastReturn.SilentFromUnixMs < diedUnixMs;
            return beganBeforeDeath ? lastReturn.GraceUntilUnixMs : 0;
        }
    }
}
