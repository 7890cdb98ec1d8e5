using Vectron.PlacementDriver.Benchmarks.Sweeps;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>The duration and the cluster size of a benchmark run.</summary>
/// <param name="Rounds">The number of rounds.</param>
/// <param name="Duration">The length of each measurement in a round.</param>
/// <param name="WarmUp">How long a new node runs under load before it counts as warm.</param>
/// <param name="MaxWorkers">The number of workers in the largest cluster.</param>
/// <param name="NodeCount">The number of nodes that serve a fleet.</param>
/// <param name="CollectionCount">The number of collections in a fleet; null lets the scenario choose.</param>
/// <param name="Rate">The calls a second of a steady load; null derives them from the capacity.</param>
/// <param name="Sweep">The part of the sweep that runs.</param>
internal sealed record RunSettings(
    int Rounds, TimeSpan Duration, TimeSpan WarmUp, int MaxWorkers, int NodeCount, int? CollectionCount, int? Rate,
    SweepSettings Sweep);
