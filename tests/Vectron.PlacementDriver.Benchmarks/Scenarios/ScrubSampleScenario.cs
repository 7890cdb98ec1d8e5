using System.Text.Json;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Counts how often the sample of one scrub includes a vector that a replica of a large shard lacks.</summary>
internal sealed class ScrubSampleScenario()
    : Scenario("scrub-sample", "how often one scrub notices a small loss in a shard of 100,000 vectors")
{
    private const int VectorCount = 100_000;
    private const int MissedWrites = 150;
    private const int ScrubsPerRound = 10;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await ScrubFixture.StartAsync(shards: 1, VectorCount);
        var victim = fixture.Workers[2];
        await victim.RunCutOffAsync(() => fixture.Docs.Write(MissedWrites));
        var lost = fixture.Docs.VectorIds.Length - victim.GetVectorIds(fixture.Docs.Name).Length;
        var (found, sampled) = (new List<int>(), new List<double>());
        while (found.Count < ScrubsPerRound * run.Rounds)
        {
            using var report = await ScrubAsync(fixture, run.Cancellation);
            var copies = report.RootElement.GetProperty("copies").EnumerateArray();
            found.Add(copies.Sum(copy => copy.GetProperty("missing").GetInt32()));
            sampled.Add(report.RootElement.GetProperty("sampled").GetInt32());
            run.ReportProgress($"scrub {found.Count} found {found[^1]} of {lost} missing vectors");
        }

        var percent = 100.0 * found.Count(count => count > 0) / found.Count;
        run.Record(new Figure("vectors in the sample", sampled));
        run.Record(new Figure($"share of {found.Count} scrubs that notice the {lost} missing vectors", [percent], "%"));
        run.Record(new Figure("share of these vectors that one scrub lists", [100 * found.Average() / lost], "%"));
    }

    // A scrub that finds something exits with 7.
    private static async Task<JsonDocument> ScrubAsync(ScrubFixture fixture, CancellationToken cancellationToken)
    {
        string[] command =
        [
            "sh", "-c", "\"$@\" || [ $? = 7 ]", "sh", Programs.CliPath,
            "scrub", "--all", "--dry-run", "--output", "json", "--timeout", "1m", "--address", fixture.Address,
        ];
        return JsonDocument.Parse(await Programs.RunAsync(command, cancellationToken));
    }
}
