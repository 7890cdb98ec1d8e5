using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Tracks the nodes' resources while <see cref="TenantTurnover">collections come and go</see>.
/// <see cref="ScenarioRun.Duration"/> is the length of the whole run.
/// </summary>
/// <param name="name">The name on the command line.</param>
/// <param name="loadPercent">Heartbeats and lookups to add, in percent of the leader's capacity.</param>
internal sealed class SteadyLoadScenario(string name, int loadPercent)
    : Scenario(name, $"memory, files and disk while collections come and go at {loadPercent} % load, for --seconds")
{
    private const int CapacityRounds = 6;
    private const int SamplesPerMinute = 12;
    private const int ReportedLogLines = 20;

    private static readonly TimeSpan CapacityRoundDuration = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);
    private static readonly LoadShape Unthrottled = new(Connections: 8, Streams: 32);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await BenchmarkFixture.StartAsync();
        var (writeRate, readRate) = loadPercent == 0 ? default : await ChooseRatesAsync(run, fixture);
        using var stopLoad = CancellationTokenSource.CreateLinkedTokenSource(run.Cancellation);
        var calls = loadPercent == 0
            ? Task.CompletedTask
            : AddLoadAsync(run, fixture, writeRate, readRate, stopLoad.Token);
        var turnover = TenantTurnover.RunAsync(fixture.Cluster, run.Duration, stopLoad.Token);
        var load = Task.WhenAll(calls, turnover);
        var history = new ResourceHistory(fixture.Cluster);
        try
        {
            for (var sampleCount = 0; !load.IsCompleted; sampleCount++)
            {
                // Report a failure now, not at the end of the hour.
                if (fixture.Cluster.Nodes.FirstOrDefault(node => !node.IsRunning) is { } exitedNode)
                {
                    throw await DescribeExitAsync(exitedNode);
                }

                if ((turnover.Exception ?? calls.Exception) is { } failure)
                {
                    throw failure.GetBaseException();
                }

                await history.SampleAsync(run.Cancellation);
                if (sampleCount % SamplesPerMinute == 0)
                {
                    run.ReportProgress($"minute {sampleCount / SamplesPerMinute}: {string.Join("; ", history.Latest)}");
                }

                await Task.WhenAny(load, Task.Delay(SampleInterval, run.Cancellation));
            }
        }
        finally
        {
            await stopLoad.CancelAsync();
            await load.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await load;
        await fixture.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("collections created", [await turnover]));
        run.Record(new Figure("highest resident memory", [history.PeakResident], "MB")
        {
            AtMost = loadPercent == 0 ? 130 : 150,
        });
        run.Record(new Figure("largest growth of memory, excluding mapped files", [history.LargestGrowth], "%")
        {
            AtMost = 1,
        });
        history.Record(run, Name);
    }

    private async Task<(double Writes, double Reads)> ChooseRatesAsync(ScenarioRun run, BenchmarkFixture fixture)
    {
        if (run.Rate is { } rate)
        {
            return (rate / 2.0, rate / 2.0);
        }

        var (writes, reads) = await MeasureCapacityAsync(run, fixture);
        return (writes * loadPercent / 100, reads * loadPercent / 100);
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
}
