using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures the leader's throughput with and without 1,000 gateways that watch its routes. A route changes twice a second,
/// and every watcher must receive the last change.
/// </summary>
internal sealed class Watchers() : Scenario("watchers", "GetWorker and heartbeats on the leader while 1,000 clients watch its routes")
{
    private const int WatcherCount = 1_000;
    private static readonly TimeSpan ChangeInterval = TimeSpan.FromMilliseconds(500);
    private static readonly LoadShape Reads = new(Connections: 32, Streams: 32);
    private static readonly LoadShape Writes = new(Connections: 4, Streams: 64);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var lab = await Lab.StartAsync();
        var (read, written) = (run.Series(), run.Series());
        var (readWatched, writtenWatched, sent) = (run.Series(), run.Series(), run.Series());
        await run.RoundsAsync(async () =>
        {
            await using (new Changes(lab))
            {
                read.Add((await run.Generator.RunAsync(lab.Leader.Addresses.Grpc, Lab.GetWorker, Reads)).CallsPerSecond);
                written.Add((await run.Generator.RunAsync(lab.Leader.Addresses.Grpc, Lab.Heartbeat, Writes)).CallsPerSecond);
            }

            await using var crowd = await WatcherCrowd.StartAsync(lab.Leader.Addresses.Grpc, WatcherCount, run.Cancellation);
            await using var changes = new Changes(lab);
            var before = crowd.Messages;
            readWatched.Add((await run.Generator.RunAsync(lab.Leader.Addresses.Grpc, Lab.GetWorker, Reads)).CallsPerSecond);
            writtenWatched.Add((await run.Generator.RunAsync(lab.Leader.Addresses.Grpc, Lab.Heartbeat, Writes)).CallsPerSecond);
            sent.Add(crowd.Messages - before);
            await crowd.WaitForAsync(await changes.EndAsync());
            return FormattableString.Invariant(
                $"GetWorker {readWatched[^1]:F0}/s of {read[^1]:F0}, heartbeats {writtenWatched[^1]:F0}/s of {written[^1]:F0}, {sent[^1]:F0} messages to watchers");
        });
        await lab.CheckLeaderAsync(run);
        run.Keep(new Figure("lookups a second with watchers", readWatched) { Baseline = new("without", read), AtLeast = 0.8 });
        run.Keep(new Figure("heartbeats a second with watchers", writtenWatched) { Baseline = new("without", written), AtLeast = 0.8 });
        run.Keep(new Figure("messages to the watchers", sent));
    }

    /// <summary>Repeatedly changes the address of a worker that has no shards.</summary>
    private sealed class Changes : IAsyncDisposable
    {
        private readonly CancellationTokenSource stop = new();
        private readonly Task<string> changing;

        public Changes(Lab lab) => changing = ChangeAsync(lab);

        /// <summary>Stops the changes.</summary>
        /// <returns>The last address.</returns>
        public async Task<string> EndAsync()
        {
            await stop.CancelAsync();
            return await changing;
        }

        public async ValueTask DisposeAsync()
        {
            await EndAsync();
            stop.Dispose();
        }

        private async Task<string> ChangeAsync(Lab lab)
        {
            using var timer = new PeriodicTimer(ChangeInterval);
            var address = "";
            try
            {
                for (var port = 10_000; ; port = port == 19_999 ? 10_000 : port + 1)
                {
                    address = string.Create(CultureInfo.InvariantCulture, $"{WatcherCrowd.MovingHost}:{port}");
                    await lab.Leader.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = address, RaftAddress = "127.0.0.1:7299" });
                    await timer.WaitForNextTickAsync(stop.Token);
                }
            }
            catch (OperationCanceledException)
            {
                return address;
            }
        }
    }
}
