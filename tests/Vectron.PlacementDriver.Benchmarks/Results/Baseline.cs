namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>The measurement that a figure is compared with.</summary>
/// <param name="Name">The name shown in the ratio column, such as "etcd 3.4.23" in "1.2 × etcd 3.4.23".</param>
/// <param name="Values">The value of each round.</param>
internal sealed record Baseline(string Name, IReadOnlyList<double> Values);
