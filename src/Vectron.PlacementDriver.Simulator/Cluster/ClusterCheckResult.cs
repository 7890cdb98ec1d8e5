using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The problems found in a cluster, and the placement of its replicas.</summary>
/// <param name="Problems">Descriptions of the first few problems.</param>
/// <param name="ReplicaCountsByWorker">The replica count by worker number, as reported by the driver.</param>
/// <param name="ShardCount">The total number of shards in all collections.</param>
internal sealed record ClusterCheckResult(
    ImmutableArray<string> Problems, ImmutableSortedDictionary<int, int> ReplicaCountsByWorker, int ShardCount);
