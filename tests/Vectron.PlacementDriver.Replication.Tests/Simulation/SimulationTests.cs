using System.Globalization;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

public sealed class SimulationTests
{
    private const int MinSeedsPerProcess = 5;

    // For longer runs, this environment variable sets the number of seeds.
    private static readonly int SeedCount = ReadIntVariable("VECTRON_SIMULATIONS", 300);

    [Fact]
    public Task Cluster_UnderRandomFaults_LosesNoWriteAndServesNoStaleRead() =>
        AssertNoViolationsAsync(nodeCount: 3, seedCount: 1);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public Task Cluster_WithMoreSeeds_LosesNoWriteAndServesNoStaleRead(int nodeCount) => AssertNoViolationsAsync(nodeCount, SeedCount);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Seed_RunTwice_GivesTheSameTrace()
    {
        var results = await Task.WhenAll(SimulationProcess.RunSeedsAsync(3, 1, 20), SimulationProcess.RunSeedsAsync(3, 1, 20));

        ParseTraceHash(results[0].Lines).Should().NotBeEmpty().And.Be(ParseTraceHash(results[1].Lines));
    }

    private static async Task AssertNoViolationsAsync(int nodeCount, int seedCount)
    {
        // Each process uses one processor, so a long run splits the seeds between two processes.
        var seedsPerProcess = Math.Max(MinSeedsPerProcess, (seedCount + 1) / 2);
        var results = await Task.WhenAll(Seeds.Take(seedCount).Chunk(seedsPerProcess)
            .Select(seeds => SimulationProcess.RunSeedsAsync(nodeCount, seeds[0], seeds[^1])));

        foreach (var (exitCode, lines) in results)
        {
            exitCode.Should().Be(0, string.Join('\n', lines.Take(20)));
            lines.Should().ContainSingle().Which.Should().Contain(": 0 violations, ");
        }
    }

    private static string ParseTraceHash(string[] lines) => lines[^1].Split(", ").Single(part => part.StartsWith("trace ", StringComparison.Ordinal));

    private static int ReadIntVariable(string variable, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : defaultValue;
}
