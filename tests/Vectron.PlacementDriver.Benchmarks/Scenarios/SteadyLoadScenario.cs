using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Tracks the nodes' resources while <see cref="TenantTurnover">collections come and go</see>.
/// <see cref="ScenarioRun.Duration"/> is the length of the whole run. Growth is measured in its second half.
/// </summary>
/// <param name="name">The name on the command line.</param>
/// <param name="loadPercent">Heartbeats and lookups to add, in percent of the leader's capacity.</param>
internal sealed class SteadyLoadScenario(string name, int loadPercent)
    : Scenario(name, $"memory, handles and threads while collections come and go at {loadPercent} % load, for the duration of --seconds")
{
    private const int CapacityRounds = 6;
    private const int WarmUpDivisor = 2;
    private const int SamplesPerMinute = 12;
    private const int ReportedLogLines = 20;

    private static readonly TimeSpan CapacityRoundDuration = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);
    private static readonly LoadShape Unthrottled = new(Connections: 8, Streams: 32);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await BenchmarkFixture.StartAsync();
        var (writeCapacity, readCapacity) = loadPercent == 0 ? default : await MeasureCapacityAsync(run, fixture);
        using var stopLoad = CancellationTokenSource.CreateLinkedTokenSource(run.Cancellation);
        var calls = loadPercent == 0 ? Task.CompletedTask : AddLoadAsync(run, fixture, writeCapacity * loadPercent / 100, readCapacity * loadPercent / 100, stopLoad.Token);
        var turnover = TenantTurnover.RunAsync(fixture.Cluster, run.Duration, stopLoad.Token);
        var load = Task.WhenAll(calls, turnover);
        var samples = fixture.Cluster.Nodes.Select(_ => new List<Sample>()).ToArray();
        var startTimestamp = TimeProvider.System.GetTimestamp();
        for (var sampleCount = 1; await Task.WhenAny(load, Task.Delay(SampleInterval, run.Cancellation)) != load; sampleCount++)
        {
            // Report a failure now, not at the end of the hour.
            var exitedNode = fixture.Cluster.Nodes.FirstOrDefault(node => !node.IsRunning);
            var failure = exitedNode is null ? (turnover.Exception ?? calls.Exception)?.GetBaseException() : await DescribeExitAsync(exitedNode);
            if (failure is not null)
            {
                await stopLoad.CancelAsync();
                await load.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw failure;
            }

            var seconds = TimeProvider.System.GetElapsedTime(startTimestamp).TotalSeconds;
            foreach (var (node, nodeSamples) in fixture.Cluster.Nodes.Zip(samples))
            {
                nodeSamples.Add(Sample.Measure(seconds, node.ProcessId));
            }

            if (sampleCount % SamplesPerMinute == 0)
            {
                run.ReportProgress(FormattableString.Invariant($"{seconds / 60:F0} minutes of {run.Duration.TotalMinutes:F0}: {string.Join("; ", samples.Select(nodeSamples => nodeSamples[^1]))}"));
            }
        }

        await load;
        await fixture.WarnIfLeaderChangedAsync(run);
        var afterWarmUp = samples.Select(nodeSamples => nodeSamples[(nodeSamples.Count / WarmUpDivisor)..]).ToArray();
        run.Record(new Figure("collections created", [await turnover]));
        run.Record(new Figure("highest resident memory", [samples.Max(nodeSamples => nodeSamples.Max(sample => sample.Megabytes))], "MB") { AtMost = loadPercent == 0 ? 130 : null });
        run.Record(new Figure("largest growth of memory", [afterWarmUp.Max(nodeSamples => ComputePercentGrowth(nodeSamples, sample => sample.Megabytes))], "%") { AtMost = 1 });
        run.Record(new Figure("largest growth of memory, excluding mapped files", [afterWarmUp.Max(nodeSamples => ComputePercentGrowth(nodeSamples, sample => sample.AnonymousMegabytes))], "%") { AtMost = 1 });
        run.Record(new Figure("resident memory per node at the end", [.. afterWarmUp.Select(nodeSamples => nodeSamples[^1].Megabytes)], "MB"));
        run.Record(new Figure("memory per node at the end, excluding mapped files", [.. afterWarmUp.Select(nodeSamples => nodeSamples[^1].AnonymousMegabytes)], "MB"));
        run.Record(new Figure("growth of handles per node", [.. afterWarmUp.Select(nodeSamples => ComputeGrowth(nodeSamples, sample => sample.Handles))]));
        run.Record(new Figure("growth of threads per node", [.. afterWarmUp.Select(nodeSamples => ComputeGrowth(nodeSamples, sample => sample.Threads))]));
        run.Record(new Chart($"{Name}-memory", $"Memory at {loadPercent} % load", "minutes", "MB resident", false, [.. samples.Select((nodeSamples, i) => new ChartLine(
            $"node {i + 1}", [.. nodeSamples.Where((_, sampleIndex) => sampleIndex % SamplesPerMinute == 0).Select(sample => new ChartPoint(sample.Seconds / 60, sample.Megabytes))]))]));
    }

    private static async Task<Exception> DescribeExitAsync(DriverProcess node) => new InvalidOperationException(
        $"node {node.NodeId} exited with code {await node.WaitForExitAsync()}. Its log ends with:\n{string.Join('\n', node.Output.Split('\n').TakeLast(ReportedLogLines))}");

    private static async Task AddLoadAsync(ScenarioRun run, BenchmarkFixture fixture, double writesPerSecond, double readsPerSecond, CancellationToken cancellationToken)
    {
        var (writes, reads) = await RunLoadAsync(
            new H2Load(TimeSpan.FromSeconds(1), run.Duration, cancellationToken), fixture,
            Unthrottled with { CallsPerSecond = writesPerSecond }, Unthrottled with { CallsPerSecond = readsPerSecond });
        run.Record(new Figure("heartbeats a second", [writes.SuccessesPerSecond]));
        run.Record(new Figure("lookups a second", [reads.SuccessesPerSecond]));
    }

    private static async Task<(LoadResult Writes, LoadResult Reads)> RunLoadAsync(H2Load generator, BenchmarkFixture fixture, LoadShape writes, LoadShape reads)
    {
        var leader = fixture.Leader.Addresses.Grpc;
        var writing = generator.RunAsync(leader, BenchmarkFixture.HeartbeatPayload, writes, allowRefusals: true);
        var reading = generator.RunAsync(leader, BenchmarkFixture.LookupPayload, reads, allowRefusals: true);
        return (await writing, await reading);
    }

    // Uses the last round, because a node is slower until the JIT compiler has finished.
    private static async Task<(double Writes, double Reads)> MeasureCapacityAsync(ScenarioRun run, BenchmarkFixture fixture)
    {
        (double Writes, double Reads) capacity = default;
        for (var round = 0; round < CapacityRounds; round++)
        {
            var (writes, reads) = await RunLoadAsync(new H2Load(TimeSpan.FromSeconds(1), CapacityRoundDuration, run.Cancellation), fixture, Unthrottled, Unthrottled);
            capacity = (writes.SuccessesPerSecond, reads.SuccessesPerSecond);
            run.ReportProgress(FormattableString.Invariant($"finding the capacity: {capacity.Writes:F0} heartbeats/s and {capacity.Reads:F0} lookups/s concurrently"));
        }

        return capacity;
    }

    // Fits a line by least squares, and returns how much it rises from the first sample to the last.
    private static double ComputeGrowth(List<Sample> samples, Func<Sample, double> selector)
    {
        var (meanTime, mean) = (samples.Average(sample => sample.Seconds), samples.Average(selector));
        var slope = samples.Sum(sample => (sample.Seconds - meanTime) * (selector(sample) - mean))
            / samples.Sum(sample => Math.Pow(sample.Seconds - meanTime, 2));
        return slope * (samples[^1].Seconds - samples[0].Seconds);
    }

    private static double ComputePercentGrowth(List<Sample> samples, Func<Sample, double> selector) =>
        100 * ComputeGrowth(samples, selector) / samples.Average(selector);

    private readonly record struct Sample(double Seconds, double Megabytes, double AnonymousMegabytes, int Handles, int Threads)
    {
        public static Sample Measure(double seconds, int processId) => new(
            seconds, ProcessUsage.GetResidentMegabytes(processId), ProcessUsage.GetAnonymousMegabytes(processId), ProcessUsage.GetHandleCount(processId), ProcessUsage.GetThreadCount(processId));

        public override string ToString() => FormattableString.Invariant($"{Megabytes:F0} MB, {AnonymousMegabytes:F0} MB without mapped files, {Handles} handles, {Threads} threads");
    }
}
