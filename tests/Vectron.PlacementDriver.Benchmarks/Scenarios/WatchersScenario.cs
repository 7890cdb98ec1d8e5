using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures the leader's throughput with and without 1,000 gateways that watch its routes. A route changes twice a second,
/// and every watcher must receive the last change.
/// </summary>
internal sealed class WatchersScenario() : Scenario("watchers", "GetWorker and heartbeats on the leader while 1,000 clients watch its routes")
{
    private const int WatcherCount = 1_000;
    private static readonly TimeSpan ChangeInterval = TimeSpan.FromMilliseconds(500);
    private static readonly LoadShape ReadLoad = new(Connections: 32, Streams: 32);
    private static readonly LoadShape WriteLoad = new(Connections: 4, Streams: 64);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await BenchmarkFixture.StartAsync();
        var (baselineLookupRates, baselineHeartbeatRates) = (run.CreateSeries(), run.CreateSeries());
        var (lookupRates, heartbeatRates, messageCounts) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            await using (new AddressChanger(cluster))
            {
                baselineLookupRates.Add((await run.LoadGenerator.RunAsync(cluster.Leader.Addresses.Grpc, BenchmarkFixture.LookupPayload, ReadLoad)).CallsPerSecond);
                baselineHeartbeatRates.Add((await run.LoadGenerator.RunAsync(cluster.Leader.Addresses.Grpc, BenchmarkFixture.HeartbeatPayload, WriteLoad)).CallsPerSecond);
            }

            await using var watchers = await WatcherGroup.StartAsync(cluster.Leader.Addresses.Grpc, WatcherCount, run.Cancellation);
            await using var addressChanger = new AddressChanger(cluster);
            var messageCountBefore = watchers.MessageCount;
            lookupRates.Add((await run.LoadGenerator.RunAsync(cluster.Leader.Addresses.Grpc, BenchmarkFixture.LookupPayload, ReadLoad)).CallsPerSecond);
            heartbeatRates.Add((await run.LoadGenerator.RunAsync(cluster.Leader.Addresses.Grpc, BenchmarkFixture.HeartbeatPayload, WriteLoad)).CallsPerSecond);
            messageCounts.Add(watchers.MessageCount - messageCountBefore);
            await watchers.WaitForAddressAsync(await addressChanger.StopAsync());
            return FormattableString.Invariant(
                $"GetWorker {lookupRates[^1]:F0}/s (baseline {baselineLookupRates[^1]:F0}), heartbeats {heartbeatRates[^1]:F0}/s (baseline {baselineHeartbeatRates[^1]:F0}), {messageCounts[^1]:F0} messages to watchers");
        });
        await cluster.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("lookups a second with watchers", lookupRates) { Baseline = new("without watchers", baselineLookupRates), AtLeast = 0.8 });
        run.Record(new Figure("heartbeats a second with watchers", heartbeatRates) { Baseline = new("without watchers", baselineHeartbeatRates), AtLeast = 0.8 });
        run.Record(new Figure("messages to the watchers", messageCounts));
    }

    /// <summary>Repeatedly changes the address of a worker that has no shards.</summary>
    private sealed class AddressChanger : IAsyncDisposable
    {
        private readonly CancellationTokenSource stopSource = new();
        private readonly Task<string> changeLoop;

        public AddressChanger(BenchmarkFixture cluster) => changeLoop = ChangeAddressRepeatedlyAsync(cluster);

        /// <summary>Stops the changes.</summary>
        /// <returns>The last address.</returns>
        public async Task<string> StopAsync()
        {
            await stopSource.CancelAsync();
            return await changeLoop;
        }

        public async ValueTask DisposeAsync()
        {
            await StopAsync();
            stopSource.Dispose();
        }

        private async Task<string> ChangeAddressRepeatedlyAsync(BenchmarkFixture cluster)
        {
            using var timer = new PeriodicTimer(ChangeInterval);
            var address = "";
            try
            {
                for (var port = 10_000; ; port = port == 19_999 ? 10_000 : port + 1)
                {
                    address = string.Create(CultureInfo.InvariantCulture, $"{WatcherGroup.ChangingWorkerHost}:{port}");
                    await cluster.Leader.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = address, RaftAddress = "127.0.0.1:7299" });
                    await timer.WaitForNextTickAsync(stopSource.Token);
                }
            }
            catch (OperationCanceledException)
            {
                return address;
            }
        }
    }
}
