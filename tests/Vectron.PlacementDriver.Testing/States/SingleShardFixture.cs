using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>
/// A cluster of five workers and one shard. The shard is on workers 1, 2 and 3, and worker 2 leads it. Its Raft log has
/// been compacted.
/// </summary>
internal sealed class SingleShardFixture
{
    public SingleShardFixture(
        bool trustsReplicas = false,
        bool hasFullSnapshots = false,
        int featureLevel = FeatureLevels.Newest,
        ulong lastWrite = 150)
    {
        Cluster = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 }, featureLevel);
        Cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", trustsReplicas ? 1 : 0)]));
        for (var number = 1; number <= 5 && hasFullSnapshots; number++)
        {
            Cluster.Register(number, "", WorkerCapability.FullSnapshots);
            Cluster.SendHeartbeat((ulong)number);
        }

        Cluster.CreateCollection("docs");
        ReportAppliedIndex(lastWrite, 1, 2, 3);
    }

    public TestCluster Cluster { get; }

    public PlacementSnapshot State => Cluster.Current;

    public Shard Shard => Cluster.Shard(1);

    /// <summary>
    /// The workers that gateways may search. The getter also asserts that all routing methods return the same workers.
    /// </summary>
    public ulong[] RouteTargets
    {
        get
        {
            var (route, collection) = (ShardRouter.GetRoute(State, Shard), State.Collections["docs"]);
            route.Targets.Should().Contain(route.Leader!);
            route.Shard.RouteReplicas.Should().Equal(Shard.RouteReplicas, "the route still lists all replicas");
            ShardRouter.Find(State, collection, "any").Worker.Should().Be(
                route.Targets.Any(worker => worker is { IsServing: true, IsSearchOnly: false }) ? route.Leader : null);
            ShardRouter.FindWorkers(State, collection).Should().Equal(route.Targets.Where(worker => worker.IsServing));
            return [.. route.Targets.Select(worker => worker.Id)];
        }
    }

    /// <summary>The reasons of the replicas, in the order of their workers.</summary>
    public CopyReason[] Reasons => [.. Shard.Replicas.Order().Select(id => State.GetReplica(Shard, id).Reason)];

    /// <summary>Records a scrub of all replicas. By default, it began just now.</summary>
    public void Scrub(CopyFinding[]? findings = null, CopyDifference[]? differences = null, long? revision = null) => Cluster.Apply(new RecordScrub(
        [new ScrubbedShard(1, Shard.Epoch, Shard.Replicas, [], new ScrubResult(revision ?? State.Revision, ScrubSchedule.GetAppliedIndex(State, Shard), [.. findings ?? []], [.. differences ?? []]))]))
        .IsAccepted.Should().BeTrue();

    public void ReportAppliedIndex(ulong index, params ulong[] workers)
    {
        foreach (var id in workers)
        {
            MoveScenario.SendHeartbeat(Cluster, id, Shard.Epoch, index);
        }
    }

    /// <summary>
    /// Restarts worker 3 and makes it miss more writes than the log retains. Then sends heartbeats so that the driver
    /// detects the gap.
    /// </summary>
    public void LetWorker3MissWrites(ulong index = 300)
    {
        ReportAppliedIndex(index, 1, 2);
        Cluster.Register(3);
        Cluster.UnixMs += 10_000;
        ReportAppliedIndex(index, 1, 2, 3);
    }

    public void SetMaintenance(ulong worker, bool isEnabled = true) =>
        Cluster.Apply(new SetWorkerMaintenance(worker, isEnabled ? Cluster.UnixMs + 600_000 : 0)).IsAccepted.Should().BeTrue();

    public void MarkIncomplete(params ulong[] workers)
    {
        foreach (var id in workers)
        {
            Cluster.Apply(new MarkCopies(id, [1], [$"v{id}"])).Should().Be(CommandOutcome.Accepted(1));
        }
    }

    /// <summary>Creates the command that a successful scrub of the worker would send if it started now.</summary>
    public ConfirmCopies CreateConfirmation(ulong worker) => new(worker, State.Revision, [new CheckedShard(1, Shard.Epoch)]);

    /// <summary>Records a scrub that finds its sample complete on search-only worker 6.</summary>
    public void ScrubSearchOnlyWorker() => Cluster.Apply(
        new RecordScrub([new ScrubbedShard(1, Shard.Epoch, [6], [], new ScrubResult(State.Revision, 0, [], []))]));

    public void AddSearchOnlyWorker()
    {
        Cluster.Register(6, "", WorkerCapability.SearchOnly);
        Cluster.Apply(TestCluster.Heartbeat(6) with { RunningShards = [1] });
    }
}
