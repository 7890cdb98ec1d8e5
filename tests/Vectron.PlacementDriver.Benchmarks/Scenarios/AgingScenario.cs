using System.Diagnostics;
using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Ages a cluster by ten years, and measures a node after each. The node runs in this process with its log in memory,
/// so the figures include the client. It is a follower, so that no leader task changes the state.
/// </summary>
internal sealed class AgingScenario() : Scenario("aging", "ten years of monthly replacements of workers and nodes")
{
    private const int Years = 10;
    private const int DefaultCollectionCount = 100;
    private const int RoutesPerRound = 1_000;
    private const int WarmUpRounds = 20;

    // The medians of equal routes can differ this much.
    private const double MaxRouteRatio = 1.25;

    // The node's caches and its archive need this long to let go of a replaced state.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var start = TimeProvider.System.GetUtcNow().AddYears(-Years);
        var cluster = new AgingCluster(run.CollectionCount ?? DefaultCollectionCount, start.ToUnixTimeMilliseconds());
        var host = new InMemoryReplicationHost(TimeProvider.System);
        host.UpdateStatus(status => status with { Role = RaftRole.Follower });
        await using var server = await RunningServer.StartAsync(host, TimeProvider.System);
        Serve(host, cluster.State);
        for (var round = 0; round < WarmUpRounds; round++)
        {
            _ = await TimeRoutesAsync(server);
            _ = await TimeDoctorAsync(server, host);
        }

        var years = new List<Year>();
        for (var age = 0; age <= Years; age++)
        {
            years.Add(await MeasureAsync(run, cluster, host, server));
            run.AddNote(FormattableString.Invariant($"year {age}: {years[^1]}"));
            run.ReportProgress(FormattableString.Invariant($"year {age} of {Years}"));
            for (var month = 0; month < 12 && age < Years; month++)
            {
                run.Cancellation.ThrowIfCancellationRequested();
                cluster.PassMonth();
            }
        }

        double[] shares = [.. years.Select(year => (double)year.PeakHeapBytes / year.EstimatedBytes)];
        run.Record(new Figure("heap with two states / estimate, worst year", shares) { Percentile = 1, AtMost = 1 });
        run.Record(new Figure("a route after ten years", years[^1].RouteMs, "ms")
        {
            Baseline = new Baseline("the new cluster", years[0].RouteMs),
            AtMost = MaxRouteRatio,
        });
    }

    private static async Task<Year> MeasureAsync(
        ScenarioRun run, AgingCluster cluster, InMemoryReplicationHost host, RunningServer server)
    {
        Serve(host, cluster.State);
        await Task.Delay(SettlingTime, run.Cancellation);
        var (snapshotBytes, loadTime, peakHeapBytes) = Restart(cluster);
        var (routeMs, doctorMs) = (new List<double>(), new List<double>());
        Serve(host, cluster.State);
        await Task.Delay(SettlingTime, run.Cancellation);
        for (var round = 0; round < run.Rounds; round++)
        {
            routeMs.Add(await TimeRoutesAsync(server));
            doctorMs.Add(await TimeDoctorAsync(server, host));
        }

        var heapBytes = GC.GetTotalMemory(forceFullCollection: true);
        return new Year(snapshotBytes, heapBytes, peakHeapBytes, host.EstimatedBytes, loadTime, routeMs, doctorMs);
    }

    // Both states are alive for a moment, as on a node that installs a snapshot.
    private static (long SnapshotBytes, TimeSpan LoadTime, long PeakHeapBytes) Restart(AgingCluster cluster)
    {
        using var file = File.Create(Path.GetTempFileName(), bufferSize: 1 << 16, FileOptions.DeleteOnClose);
        SnapshotCodec.Write(cluster.State, file);
        file.Position = 0;
        var stopwatch = Stopwatch.StartNew();
        var loaded = SnapshotCodec.Read(file);
        var loadTime = stopwatch.Elapsed;
        var peakHeapBytes = GC.GetTotalMemory(forceFullCollection: true);
        cluster.State = loaded;
        return (file.Length, loadTime, peakHeapBytes);
    }

    // A new revision keeps the server from sharing an earlier answer.
    private static void Serve(InMemoryReplicationHost host, PlacementSnapshot state) =>
        host.Restore(state with { Revision = host.Current.Revision + 1, AppliedIndex = host.Status.LastIndex });

    private static async Task<double> TimeRoutesAsync(RunningServer server)
    {
        var durationsMs = new List<double>();
        for (var i = 0; i < RoutesPerRound; i++)
        {
            var vectorId = FormattableString.Invariant($"vector-{i}");
            var stopwatch = Stopwatch.StartNew();
            _ = await server.Placement.GetWorkerAsync(
                new() { Collection = AgingCluster.GetName(0), VectorId = vectorId });
            durationsMs.Add(stopwatch.Elapsed.TotalMilliseconds);
        }

        return Figure.GetQuantile(durationsMs);
    }

    private static async Task<double> TimeDoctorAsync(RunningServer server, InMemoryReplicationHost host)
    {
        Serve(host, host.Current);
        var stopwatch = Stopwatch.StartNew();
        _ = await new ClusterService.ClusterServiceClient(server.Channel).GetClusterStatusAsync(new());
        return stopwatch.Elapsed.TotalMilliseconds;
    }

    private sealed record Year(
        long SnapshotBytes, long HeapBytes, long PeakHeapBytes, long EstimatedBytes, TimeSpan LoadTime,
        List<double> RouteMs, List<double> DoctorMs)
    {
        public override string ToString() => string.Create(
            CultureInfo.InvariantCulture,
            $"snapshot {SnapshotBytes / 1e6:F0} MB, heap {HeapBytes / 1e6:F0} MB "
                + $"({PeakHeapBytes / 1e6:F0} MB with two states), estimate {EstimatedBytes / 1e6:F0} MB, "
                + $"loading at a start {LoadTime.TotalSeconds:F2} s, route {Figure.GetQuantile(RouteMs):F3} ms, "
                + $"doctor {Figure.GetQuantile(DoctorMs):F0} ms");
    }
}
