using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the size of the data directories under constant writes.</summary>
internal sealed class LogGrowthScenario() : Scenario("log-growth", "size of the data directory under steady writes")
{
    private const double MiB = 1024 * 1024;
    private const double AllowedExtraBytes = 64 * MiB;
    private const int AllowedSnapshotMultiple = 4;

    private static readonly LoadShape[] Shapes = [new(Connections: 8, Streams: 32), new(Connections: 4, Streams: 2)];

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await BenchmarkFixture.StartAsync();
        var (sizes, fractionsOfLimit) = (run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            var maxBytes = 0.0;
            foreach (var shape in Shapes)
            {
                var load = run.LoadGenerator.RunAsync(fixture.Leader.Addresses.Grpc, BenchmarkFixture.HeartbeatPayload, shape);
                do
                {
                    foreach (var node in fixture.Cluster.Nodes)
                    {
                        var (totalBytes, snapshotBytes) = MeasureDirectory(fixture.Cluster.GetDataDirectory(node));
                        maxBytes = Math.Max(maxBytes, totalBytes);
                        fractionsOfLimit.Add(totalBytes / ((AllowedSnapshotMultiple * snapshotBytes) + AllowedExtraBytes));
                    }

                    await Task.WhenAny(load, Task.Delay(100, run.Cancellation));
                }
                while (!load.IsCompleted);
                await load;
            }

            sizes.Add(maxBytes / MiB);
            return FormattableString.Invariant($"at most {sizes[^1]:F0} MiB");
        });
        run.Record(new Figure("largest data directory, as a fraction of the limit (4 × snapshot size + 64 MiB)", [fractionsOfLimit.Max()]) { AtMost = 1 });
        run.Record(new Figure("largest data directory", sizes, "MiB"));
    }

    private static (double TotalBytes, double SnapshotBytes) MeasureDirectory(string directory)
    {
        double totalBytes = 0, snapshotBytes = 0;
        foreach (var file in new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            try
            {
                totalBytes += file.Length;
                snapshotBytes = file.Extension == ".snapshot" ? Math.Max(snapshotBytes, file.Length) : snapshotBytes;
            }
            catch (FileNotFoundException)
            {
                // Compaction deleted the file after it was listed.
            }
        }

        return (totalBytes, snapshotBytes);
    }
}
