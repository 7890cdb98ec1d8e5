using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Copies;

/// <summary>
/// A cluster of five workers and one shard. The shard is on workers 1, 2 and 3, is led by 2 and has a compacted log.
/// </summary>
internal sealed class OneShard
{
    public OneShard(bool trusted = false, bool fullSnapshots = false)
    {
        Cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", trusted ? 1 : 0)]));
        for (var number = 1; number <= 5 && fullSnapshots; number++)
        {
            Cluster.Register(number, "", WorkerCapability.FullSnapshots);
            Cluster.Beat((ulong)number);
        }

        Cluster.Create("docs");
        Report(index: 150, 1, 2, 3);
    }

    public TestCluster Cluster { get; } = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 });

    public PlacementSnapshot State => Cluster.Current;

    public Shard Shard => Cluster.Shard(1);

    /// <summary>
    /// The workers that gateways may search. The getter also asserts that all routing methods return the same workers.
    /// </summary>
    public ulong[] Targets
    {
        get
        {
            var (route, docs) = (ShardRouter.RouteOf(State, Shard), State.Collections["docs"]);
            route.Targets.Should().Contain(route.Leader!);
            route.Shard.RouteReplicas.Should().Equal(Shard.RouteReplicas, "the membership is not filtered");
            ShardRouter.Find(State, docs, "any").Worker.Should().Be(
                route.Targets.Any(worker => worker is { IsServing: true, IsSearchOnly: false }) ? route.Leader : null);
            ShardRouter.FindWorkers(State, docs).Should().Equal(route.Targets.Where(worker => worker.IsServing));
            return [.. route.Targets.Select(worker => worker.Id)];
        }
    }

    public void Report(ulong index, params ulong[] workers)
    {
        foreach (var id in workers)
        {
            OneMove.Beat(Cluster, id, Shard.Epoch, index);
        }
    }

    /// <summary>Restarts worker 3 and lets it miss more writes than the log keeps, until the driver notices.</summary>
    public void LetWorker3MissWrites(ulong index = 300)
    {
        Cluster.Register(3);
        Report(index, 1, 2);
        Cluster.UnixMs += 10_000;
        Report(index, 1, 2, 3);
    }

    public void SetMaintenance(ulong worker, bool on = true) =>
        Cluster.Do(new SetWorkerMaintenance(worker, on ? Cluster.UnixMs + 600_000 : 0)).IsAccepted.Should().BeTrue();

    public void Mark(params ulong[] workers)
    {
        foreach (var id in workers)
        {
            Cluster.Do(new MarkCopies(id, [1], [$"v{id}"])).Should().Be(CommandOutcome.Accepted(1));
        }
    }

    /// <summary>The confirmation that a scrub starting now would send.</summary>
    public ConfirmCopies Confirmation(ulong worker) => new(worker, State.Revision, [new CheckedShard(1, Shard.Epoch)]);

    public void AddSearchOnly()
    {
        Cluster.Register(6, "", WorkerCapability.SearchOnly);
        Cluster.Do(TestCluster.Heartbeat(6) with { RunningShards = [1] });
    }
}
