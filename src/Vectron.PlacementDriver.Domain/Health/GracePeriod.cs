using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Delays the repair of a shard that has only just regained its majority. After a common outage workers return one by one, and a replica
/// that is removed from its group can never rejoin it.
/// </summary>
internal static class GracePeriod
{
    /// <summary>When a majority of the shard's replicas will have been back long enough, by the cluster's clock.</summary>
    /// <returns>0 if that is already so, or if the dead replica's disk is lost. <see cref="long.MaxValue"/> without a live majority.</returns>
    public static long FindEnd(IPlacementState state, Shard shard, ulong deadId)
    {
        if (state.FeatureLevel < FeatureLevels.ReturningWorkers || state.FindWorker(deadId) is not { IsRetired: false })
        {
            return 0;
        }

        var end = shard.Replicas
            .Select(id => state.IsLive(shard, id) ? state.FindWorker(id)!.LastReturn?.GraceUntilUnixMs ?? 0 : long.MaxValue)
            .Order()
            .ElementAt(shard.Replicas.Length / 2);
        return end > state.ClockUnixMs ? end : 0;
    }
}
