using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Compares how many of the fixed seeds need each <see cref="Exemption"/> with a golden file. To rewrite the file, run
/// the tests with VECTRON_GOLDEN_DIR set to this project's Golden folder, and explain every count that rises.
/// </summary>
internal static class GoldenExemptions
{
    private const string FileName = "exemptions.txt";

    private static readonly string? RewriteDirectory = Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR");

    /// <summary>Returns a line for each exemption that some seeds of a series needed.</summary>
    public static string[] Describe(string series, IReadOnlyList<IReadOnlySet<Exemption>> exemptionsBySeed) =>
    [
        .. exemptionsBySeed.SelectMany(exemptions => exemptions)
            .CountBy(exemption => exemption)
            .Select(count => $"{series}: {count.Key} in {count.Value} of {exemptionsBySeed.Count} seeds")
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Checks or rewrites the lines of one series.</summary>
    public static void ShouldEqual(string series, string[] lines)
    {
        var path = Path.Combine(RewriteDirectory ?? Path.Combine(AppContext.BaseDirectory, "Golden"), FileName);
        var recorded = File.ReadAllLines(path).ToLookup(line => line.Split(':')[0] == series);
        if (RewriteDirectory is not null)
        {
            File.WriteAllLines(path, recorded[false].Concat(lines).Order(StringComparer.Ordinal));
            return;
        }

        lines.Should().Equal(recorded[true], "the counts must match Golden/{0}", FileName);
    }
}
