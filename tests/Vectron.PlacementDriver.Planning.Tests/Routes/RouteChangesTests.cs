using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>Applying the route changes of a log entry to the previous routes gives exactly the new routes.</summary>
public sealed class RouteChangesTests
{
    [Fact]
    public void Find_DuringDrainMaintenanceAndRepair_ReportsEveryRouteChange()
    {
        var (cluster, workers) = MoveTestCluster.Create(6);
        var knownRoutes = DescribeRoutes(cluster.Current);
        var observedPhases = new SortedSet<MovePhase>();
        cluster.OnApplied = before =>
        {
            foreach (var (oldRoute, newRoute) in RouteChanges.Find(before, cluster.Current, cluster.Machine.LastChanges!))
            {
                knownRoutes.Remove((oldRoute ?? newRoute)!.Shard.Id);
                if (newRoute is not null)
                {
                    knownRoutes.Add(newRoute.Shard.Id, Describe(newRoute));
                }
            }

            observedPhases.UnionWith(cluster.Current.MovingShards.Select(id => cluster.Shard(id).Move!.Phase));
            knownRoutes.Should().Equal(DescribeRoutes(cluster.Current));
        };

        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        workers.RunFor(600_000);
        cluster.Worker(1).Shards.Should().BeEmpty();
        cluster.Register(7, "", WorkerCapability.SearchOnly);
        cluster.Apply(TestCluster.Heartbeat(7) with { RunningShards = [1, 2] });
        cluster.Apply(new MarkCopies(7, [1]));
        foreach (var id in (ulong[])[3, 7])
        {
            cluster.Apply(new SetWorkerMaintenance(id, cluster.UnixMs + 60_000)).IsAccepted.Should().BeTrue();
            cluster.Apply(new SetWorkerMaintenance(id, 0));
        }

        workers.DeadWorkers.Add(2);
        workers.RunFor(600_000);

        cluster.Worker(2).Shards.Should().BeEmpty();
        observedPhases.Should().Equal(Enum.GetValues<MovePhase>());
    }

    private static SortedDictionary<ulong, string> DescribeRoutes(PlacementSnapshot state) => new(
        state.Shards.ToDictionary(entry => entry.Key, entry => Describe(ShardRouter.GetRoute(state, entry.Value))));

    private static string Describe(ShardStatus route) =>
        $"leader {route.Shard.LeaderId}, replicas {string.Join(", ", route.Shard.RouteReplicas)}, epoch {route.Shard.RouteEpoch}, "
        + $"search targets {string.Join(", ", route.Targets.Select(worker => worker.Id))}";
}
