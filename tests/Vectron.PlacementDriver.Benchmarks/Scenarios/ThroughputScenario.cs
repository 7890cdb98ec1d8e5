using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Compares the leader's throughput for one kind of call with etcd's. Each round first measures a new driver cluster,
/// and then a new etcd cluster.
/// </summary>
/// <param name="name">The name on the command line.</param>
/// <param name="callDescription">A plural noun for the calls, such as "lookups".</param>
/// <param name="shape">The load on both systems.</param>
/// <param name="prepare">Prepares the cluster and returns the request to send.</param>
/// <param name="minRatioToEtcd">The goal: the driver's throughput must be at least this multiple of etcd's.</param>
internal sealed class ThroughputScenario(string name, string callDescription, LoadShape shape, Func<BenchmarkFixture, Task<GrpcPayload>> prepare, double minRatioToEtcd)
    : Scenario(name, $"{callDescription} compared with etcd, {shape}")
{
    private const double MinColdToWarmRatio = 0.9;

    /// <summary>Creates a scenario whose call needs no preparation.</summary>
    public ThroughputScenario(string name, string callDescription, LoadShape shape, GrpcPayload call, double minRatioToEtcd)
        : this(name, callDescription, shape, _ => Task.FromResult(call), minRatioToEtcd)
    {
    }

    /// <summary>The equivalent etcd call.</summary>
    public GrpcPayload EtcdCall { get; init; } = GrpcPayload.EtcdPut();

    /// <summary>Whether the first seconds after the start are measured too.</summary>
    public bool ShouldMeasureColdStart { get; init; }

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        List<double> coldRates = [], warmRates = [], etcdColdRates = [], etcdWarmRates = [];
        for (var round = 1; round <= run.Rounds; round++)
        {
            await using (var cluster = await BenchmarkFixture.StartAsync())
            {
                await MeasureAsync(run, cluster.Leader.Addresses.Grpc, await prepare(cluster), coldRates, warmRates);
                await cluster.WarnIfLeaderChangedAsync(run);
            }

            await using (var etcd = await EtcdCluster.StartAsync())
            {
                // Create the key first, in case the measured call is a read (etcd's Range).
                _ = await ResponseSize.MeasureAsync(etcd.LeaderAddress, GrpcPayload.EtcdPut(), run.Cancellation);
                await MeasureAsync(run, etcd.LeaderAddress, EtcdCall, etcdColdRates, etcdWarmRates);
            }

            run.ReportProgress(FormattableString.Invariant($"round {round} of {run.Rounds}: {warmRates[^1]:F0}/s, etcd {etcdWarmRates[^1]:F0}/s"));
        }

        run.Record(new Figure($"{callDescription} a second, {shape}", warmRates) { AtLeast = minRatioToEtcd }
            .WithEtcdBaseline(await EtcdPrograms.DescribeAsync(), etcdWarmRates));
        if (ShouldMeasureColdStart)
        {
            run.Record(new Figure(FormattableString.Invariant($"{callDescription} a second, first {run.Duration.TotalSeconds} s"), coldRates)
            {
                Etcd = etcdColdRates,
                Baseline = new Baseline("warm", warmRates),
                AtLeast = MinColdToWarmRatio,
            });
        }
    }

    private async Task MeasureAsync(ScenarioRun run, string address, GrpcPayload call, List<double> coldRates, List<double> warmRates)
    {
        if (ShouldMeasureColdStart)
        {
            coldRates.Add((await new H2Load(TimeSpan.Zero, run.Duration, run.Cancellation).RunAsync(address, call, shape)).SuccessesPerSecond);
        }

        warmRates.Add((await new H2Load(run.WarmUp, run.Duration, run.Cancellation).RunAsync(address, call, shape)).SuccessesPerSecond);
    }
}
