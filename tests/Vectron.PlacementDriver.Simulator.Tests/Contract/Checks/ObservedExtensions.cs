using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>What only the checks of replayed calls ask about the observed cluster.</summary>
internal static class ObservedExtensions
{
    extension(ObservedWorker)
    {
        /// <summary>
        /// After this much silence, the driver must consider a worker dead. The limit covers the driver's 30 s
        /// heartbeat timeout, another 30 s in case the driver's leader changes, and a 5 s margin.
        /// </summary>
        public static TimeSpan DeadAfter => TimeSpan.FromSeconds(65);

        /// <summary>The driver must consider a worker alive if its last heartbeat is more recent than this.</summary>
        public static TimeSpan AliveWithin => TimeSpan.FromSeconds(25);
    }

    /// <summary>Whether a collection of this name was deleted. Workers may run its shards for a while.</summary>
    public static bool HasDeletedShards(this ObservedCluster cluster, string collection) => cluster.DeletedShards.Keys
        .Any(id => cluster.Shards.TryGetValue(id, out var shard) && shard.Collection == collection);
}
