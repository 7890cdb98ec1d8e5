using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures the time from the loss of an idle cluster's leader to the next write. A killed leader's port refuses
/// connections. A suspended one is silent, as a lost machine or container is.
/// </summary>
internal sealed class LeaderLossScenario()
    : Scenario("leader-loss", "the next write after the leader is killed or goes silent, compared with etcd")
{
    // Election timeouts are random, so each round measures several losses.
    private const int LossesPerRound = 3;

    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(20);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        run.Record(await CompareAsync(run, "next write after the leader is killed", Signals.Kill));
        run.Record(await CompareAsync(run, "next write after the leader goes silent", Signals.Stop));
    }

    private static async Task<Figure> CompareAsync(ScenarioRun run, string name, int signal)
    {
        List<double> driver = [], etcd = [];
        while (driver.Count < run.Rounds * LossesPerRound)
        {
            driver.Add(await MeasureDriverAsync(signal, run.Cancellation));
            etcd.Add(await MeasureEtcdAsync(signal, run.Cancellation));
            run.ReportProgress(FormattableString.Invariant($"{name}: {driver[^1]:F3} s, etcd {etcd[^1]:F3} s"));
        }

        return new Figure(name, driver, "s").WithEtcdBaseline(await EtcdPrograms.DescribeAsync(), etcd);
    }

    private static async Task<double> MeasureDriverAsync(int signal, CancellationToken cancellationToken)
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.GetLeaderAsync();
        var follower = cluster.Nodes.First(node => node != leader).Client;
        var request = new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" };
        return await MeasureSecondsAsync(leader.ProcessId, signal, WriteAsync, cancellationToken);

        Task WriteAsync(CancellationToken token) =>
            follower.RegisterWorkerAsync(request, cancellationToken: token).ResponseAsync;
    }

    private static async Task<double> MeasureEtcdAsync(int signal, CancellationToken cancellationToken)
    {
        await using var etcd = await EtcdCluster.StartAsync();
        return await MeasureSecondsAsync(etcd.LeaderProcessId, signal, etcd.PutThroughFollowerAsync, cancellationToken);
    }

    // A write that was passed to the lost leader may hang. New writes do not wait for it, so that no timeout of the
    // client is part of the figure.
    private static async Task<double> MeasureSecondsAsync(
        int leaderProcessId, int signal, Func<CancellationToken, Task> writeAsync, CancellationToken cancellationToken)
    {
        await writeAsync(cancellationToken);
        await Task.Delay(SettlingTime, cancellationToken);
        using var finished = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var pause = new TaskCompletionSource<TimeSpan>();
        var writes = new List<Task>();
        var stopwatch = Stopwatch.StartNew();
        Signals.Send(leaderProcessId, signal);
        while (!pause.Task.IsCompleted && stopwatch.Elapsed < MaxPause)
        {
            await Task.Delay(WriteInterval, cancellationToken);
            writes.Add(TryWriteAsync());
        }

        await finished.CancelAsync();
        await Task.WhenAll(writes);
        pause.TrySetException(new TimeoutException($"no write succeeded within {MaxPause.TotalSeconds} s"));
        return (await pause.Task).TotalSeconds;

        async Task TryWriteAsync()
        {
            try
            {
                await writeAsync(finished.Token);
                pause.TrySetResult(stopwatch.Elapsed);
            }
            catch (Exception e) when (e is RpcException or HttpRequestException or OperationCanceledException)
            {
                // Writes may fail until there is a new leader.
            }
        }
    }
}
