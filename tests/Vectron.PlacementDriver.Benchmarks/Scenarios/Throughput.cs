using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Compares the rate of one call on the leader with etcd's. Each round starts a new cluster of each, one after the other.
/// </summary>
/// <param name="name">The name on the command line.</param>
/// <param name="calls">What the calls are, in the plural.</param>
/// <param name="shape">The load on both systems.</param>
/// <param name="prepare">Prepares the cluster and returns the call.</param>
/// <param name="goal">The lowest ratio to etcd that meets the goal.</param>
internal sealed class Throughput(string name, string calls, LoadShape shape, Func<Lab, Task<GrpcPayload>> prepare, double goal)
    : Scenario(name, $"{calls} compared with etcd, {shape}")
{
    private const double ColdGoal = 0.9;

    /// <summary>Creates a scenario whose call needs no preparation.</summary>
    public Throughput(string name, string calls, LoadShape shape, GrpcPayload call, double goal)
        : this(name, calls, shape, _ => Task.FromResult(call), goal)
    {
    }

    /// <summary>The equivalent etcd call.</summary>
    public GrpcPayload EtcdCall { get; init; } = GrpcPayload.EtcdPut();

    /// <summary>Whether the first seconds after the start are measured too.</summary>
    public bool MeasuresCold { get; init; }

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        List<double> cold = [], warm = [], etcdCold = [], etcdWarm = [];
        for (var round = 1; round <= run.Rounds; round++)
        {
            await using (var lab = await Lab.StartAsync())
            {
                await MeasureAsync(run, lab.Leader.Addresses.Grpc, await prepare(lab), cold, warm);
                await lab.CheckLeaderAsync(run);
            }

            await using (var etcd = await EtcdCluster.StartAsync())
            {
                // Create the key that the Range call reads.
                _ = await AnswerSize.OfAsync(etcd.Leader, GrpcPayload.EtcdPut(), run.Cancellation);
                await MeasureAsync(run, etcd.Leader, EtcdCall, etcdCold, etcdWarm);
            }

            run.Say(FormattableString.Invariant($"round {round} of {run.Rounds}: {warm[^1]:F0}/s, etcd {etcdWarm[^1]:F0}/s"));
        }

        run.Keep(new Figure($"{calls} a second, {shape}", warm) { AtLeast = goal }.AgainstEtcd(etcdWarm));
        if (MeasuresCold)
        {
            run.Keep(new Figure(FormattableString.Invariant($"{calls} a second, first {run.Duration.TotalSeconds} s"), cold)
            {
                Etcd = etcdCold,
                Baseline = new Baseline("warm", warm),
                AtLeast = ColdGoal,
            });
        }
    }

    private async Task MeasureAsync(ScenarioRun run, string address, GrpcPayload call, List<double> cold, List<double> warm)
    {
        if (MeasuresCold)
        {
            cold.Add((await new H2Load(TimeSpan.Zero, run.Duration, run.Cancellation).RunAsync(address, call, shape)).GoodPerSecond);
        }

        warm.Add((await new H2Load(run.WarmUp, run.Duration, run.Cancellation).RunAsync(address, call, shape)).GoodPerSecond);
    }
}
