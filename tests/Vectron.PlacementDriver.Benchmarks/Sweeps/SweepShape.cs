namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>A cluster of one shape and size.</summary>
/// <param name="Workers">The workers that hold replicas.</param>
/// <param name="Collections">The collections.</param>
/// <param name="ShardsPerCollection">The shards of each collection.</param>
/// <param name="HasOwnRules">Whether every collection has other rules.</param>
internal sealed record SweepShape(int Workers, int Collections, int ShardsPerCollection, bool HasOwnRules = false)
{
    private const int MinWorkers = 6;

    /// <summary>The shapes by name. Each takes its size, in percent of the usual one.</summary>
    public static IReadOnlyDictionary<string, Func<int, SweepShape>> All { get; } =
        new Dictionary<string, Func<int, SweepShape>>
        {
            ["fleet"] = percent => new(Math.Max(MinWorkers, Scale(12, percent)), Scale(50, percent), 16),
            ["tenants"] = percent => new(MinWorkers, Scale(300, percent), 2, HasOwnRules: true),
            ["giants"] = percent => new(9, 2, Scale(400, percent)),
        };

    /// <inheritdoc/>
    public override string ToString() => $"{Workers} workers, {Collections} × {ShardsPerCollection} shards";

    private static int Scale(int usual, int percent) => Math.Max(1, usual * percent / 100);
}
