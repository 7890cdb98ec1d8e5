namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>The breaches that today's rules are known to cause. The list must be empty at a release.</summary>
internal static class KnownFailures
{
    public static IReadOnlyList<string> All { get; } =
    [
        .. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Storms", "known-failures.txt"))
            .Where(line => line.Length > 0 && !line.StartsWith('#')),
    ];

    public static bool Contains(Breach breach) => All.Contains(breach.ToString());
}
