using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Tracks the nodes' resources under heartbeats and lookups at 70 % of the leader's capacity.
/// <see cref="ScenarioRun.Duration"/> is the length of the whole run. The first third is a warm-up.
/// </summary>
internal sealed class Steady() : Scenario("steady", "memory, handles and threads at 70 % load, for the duration of --seconds")
{
    private const double Share = 0.7;
    private const int CapacityRounds = 6;
    private const int WarmUpShare = 3;
    private const int SamplesPerMinute = 12;

    private static readonly TimeSpan CapacityRound = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);
    private static readonly LoadShape Unthrottled = new(Connections: 8, Streams: 32);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var lab = await Lab.StartAsync();
        var (writes, reads) = await FindCapacityAsync(run, lab);
        var load = LoadAsync(
            new H2Load(TimeSpan.FromSeconds(1), run.Duration, run.Cancellation), lab,
            Unthrottled with { CallsPerSecond = Share * writes }, Unthrottled with { CallsPerSecond = Share * reads });
        var samples = lab.Cluster.Nodes.Select(_ => new List<Sample>()).ToArray();
        var start = TimeProvider.System.GetTimestamp();
        for (var sampleCount = 1; await Task.WhenAny(load, Task.Delay(SampleInterval, run.Cancellation)) != load; sampleCount++)
        {
            var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
            foreach (var (node, of) in lab.Cluster.Nodes.Zip(samples))
            {
                of.Add(Sample.Measure(seconds, node.ProcessId));
            }

            if (sampleCount % SamplesPerMinute == 0)
            {
                run.Say(FormattableString.Invariant($"{seconds / 60:F0} minutes of {run.Duration.TotalMinutes:F0}: {string.Join("; ", samples.Select(of => of[^1]))}"));
            }
        }

        var (written, read) = await load;
        await lab.CheckLeaderAsync(run);
        var afterWarmUp = samples.Select(of => of[(of.Count / WarmUpShare)..]).ToArray();
        run.Keep(new Figure("heartbeats a second", [written.GoodPerSecond]));
        run.Keep(new Figure("lookups a second", [read.GoodPerSecond]));
        run.Keep(new Figure("largest growth of memory", [afterWarmUp.Max(of => PercentGrowth(of, sample => sample.Megabytes))], "%") { AtMost = 1 });
        run.Keep(new Figure("the same without mapped files", [afterWarmUp.Max(of => PercentGrowth(of, sample => sample.OwnMegabytes))], "%") { AtMost = 1 });
        run.Keep(new Figure("resident memory per node at the end", [.. afterWarmUp.Select(of => of[^1].Megabytes)], "MB"));
        run.Keep(new Figure("the same without mapped files", [.. afterWarmUp.Select(of => of[^1].OwnMegabytes)], "MB"));
        run.Keep(new Figure("growth of handles per node", [.. afterWarmUp.Select(of => Growth(of, sample => sample.Handles))]));
        run.Keep(new Figure("growth of threads per node", [.. afterWarmUp.Select(of => Growth(of, sample => sample.Threads))]));
        run.Keep(new Curve("steady-memory", "Memory at 70 % load", "minutes", "MB resident", false, [.. samples.Select((of, i) => new CurveLine(
            $"node {i + 1}", [.. of.Where((_, at) => at % SamplesPerMinute == 0).Select(sample => new CurvePoint(sample.Seconds / 60, sample.Megabytes))]))]));
    }

    private static async Task<(LoadResult Writes, LoadResult Reads)> LoadAsync(H2Load generator, Lab lab, LoadShape writes, LoadShape reads)
    {
        var leader = lab.Leader.Addresses.Grpc;
        var writing = generator.RunAsync(leader, Lab.Heartbeat, writes, mayRefuse: true);
        var reading = generator.RunAsync(leader, Lab.GetWorker, reads, mayRefuse: true);
        return (await writing, await reading);
    }

    // Uses the last round, because a node is slower until the JIT compiler has finished.
    private static async Task<(double Writes, double Reads)> FindCapacityAsync(ScenarioRun run, Lab lab)
    {
        (double Writes, double Reads) capacity = default;
        for (var round = 0; round < CapacityRounds; round++)
        {
            var (writes, reads) = await LoadAsync(new H2Load(TimeSpan.FromSeconds(1), CapacityRound, run.Cancellation), lab, Unthrottled, Unthrottled);
            capacity = (writes.GoodPerSecond, reads.GoodPerSecond);
            run.Say(FormattableString.Invariant($"finding the capacity: {capacity.Writes:F0} heartbeats/s and {capacity.Reads:F0} lookups/s at once"));
        }

        return capacity;
    }

    // Fits a line by least squares and returns its rise over the whole time.
    private static double Growth(List<Sample> samples, Func<Sample, double> value)
    {
        var (meanTime, mean) = (samples.Average(sample => sample.Seconds), samples.Average(value));
        var slope = samples.Sum(sample => (sample.Seconds - meanTime) * (value(sample) - mean))
            / samples.Sum(sample => Math.Pow(sample.Seconds - meanTime, 2));
        return slope * (samples[^1].Seconds - samples[0].Seconds);
    }

    private static double PercentGrowth(List<Sample> samples, Func<Sample, double> value) =>
        100 * Growth(samples, value) / samples.Average(value);

    private readonly record struct Sample(double Seconds, double Megabytes, double OwnMegabytes, int Handles, int Threads)
    {
        public static Sample Measure(double seconds, int processId) => new(
            seconds, ProcessUsage.ResidentMegabytes(processId), ProcessUsage.OwnMegabytes(processId), ProcessUsage.Handles(processId), ProcessUsage.Threads(processId));

        public override string ToString() => FormattableString.Invariant($"{Megabytes:F0} MB, {OwnMegabytes:F0} MB without mapped files, {Handles} handles, {Threads} threads");
    }
}
