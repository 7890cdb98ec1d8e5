using System.Globalization;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

public sealed class SimulationTests
{
    private const int ShortRunSeeds = 100;

    // For longer runs, these variables set the number of seeds and the first seed.
    private static readonly int Seeds = ReadIntVariable("VECTRON_SIMULATIONS", 1_000);
    private static readonly int First = ReadIntVariable("VECTRON_SEED", 1);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public Task Cluster_UnderRandomFaults_LosesNoWriteAndServesNoStaleRead(int nodes) => PlayAsync(nodes, Math.Min(ShortRunSeeds, Seeds));

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public Task Cluster_WithMoreSeeds_LosesNoWriteAndServesNoStaleRead(int nodes) => PlayAsync(nodes, Seeds);

    [Fact]
    public async Task Seed_RunTwice_GivesTheSameTrace()
    {
        var results = await Task.WhenAll(SimulationProcess.PlayAsync(3, 1, 20), SimulationProcess.PlayAsync(3, 1, 20));

        Trace(results[0].Lines).Should().NotBeEmpty().And.Be(Trace(results[1].Lines));
    }

    private static async Task PlayAsync(int nodes, int seeds)
    {
        // Each process uses one processor, so split the seeds between two processes.
        var half = seeds / 2;
        var results = await Task.WhenAll(
            SimulationProcess.PlayAsync(nodes, First, First + half - 1),
            SimulationProcess.PlayAsync(nodes, First + half, First + seeds - 1));

        foreach (var (exitCode, lines) in results)
        {
            exitCode.Should().Be(0, string.Join('\n', lines.Take(20)));
            lines.Should().ContainSingle().Which.Should().Contain(": 0 violations, ");
        }
    }

    private static string Trace(string[] lines) => lines[^1].Split(", ").Single(part => part.StartsWith("trace ", StringComparison.Ordinal));

    private static int ReadIntVariable(string variable, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : defaultValue;
}
