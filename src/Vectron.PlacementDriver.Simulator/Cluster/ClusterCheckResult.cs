using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The problems found in a cluster, and the placement of its replicas.</summary>
/// <param name="Problems">Descriptions of the first few problems.</param>
/// <param name="ReplicaCountsByWorker">
/// How many replicas each worker holds, according to the driver. The key is the worker's number in the scenario.
/// </param>
/// <param name="ShardCount">The total number of shards in all collections.</param>
internal sealed record ClusterCheckResult(
    ImmutableArray<string> Problems, ImmutableSortedDictionary<int, int> ReplicaCountsByWorker, int ShardCount);
