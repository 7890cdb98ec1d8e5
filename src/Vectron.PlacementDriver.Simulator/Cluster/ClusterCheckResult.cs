using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The problems found in a cluster, and the placement of its replicas.</summary>
/// <param name="Faults">The first few problems, each as a sentence.</param>
/// <param name="Replicas">The replica count by worker number, as reported by the driver.</param>
/// <param name="Shards">The total number of shards in all collections.</param>
internal sealed record ClusterCheckResult(
    ImmutableArray<string> Faults, ImmutableSortedDictionary<int, int> Replicas, int Shards);
