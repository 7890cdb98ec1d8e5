using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Shards;

/// <summary>Applying the route changes of a log entry to the previous routes gives exactly the new routes.</summary>
public sealed class RouteChangesTests
{
    [Fact]
    public void Find_DuringADrainMaintenanceAndRepair_ReportsEveryChange()
    {
        var (cluster, workers) = MovingCluster.Create(6);
        var knownRoutes = Routes(cluster.Current);
        var phases = new SortedSet<MovePhase>();
        cluster.Applied = before =>
        {
            foreach (var (old, now) in RouteChanges.Find(before, cluster.Current, cluster.Machine.LastChanges!))
            {
                knownRoutes.Remove((old ?? now)!.Shard.Id);
                if (now is not null)
                {
                    knownRoutes.Add(now.Shard.Id, Describe(now));
                }
            }

            phases.UnionWith(cluster.Current.MovingShards.Select(id => cluster.Shard(id).Move!.Phase));
            knownRoutes.Should().Equal(Routes(cluster.Current));
        };

        cluster.Do(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        workers.Run(600_000);
        cluster.Worker(1).Shards.Should().BeEmpty();
        cluster.Register(7, "", WorkerCapability.SearchOnly);
        cluster.Do(TestCluster.Heartbeat(7) with { RunningShards = [1, 2] });
        cluster.Do(new MarkCopies(7, [1]));
        foreach (var id in (ulong[])[3, 7])
        {
            cluster.Do(new SetWorkerMaintenance(id, cluster.UnixMs + 60_000)).IsAccepted.Should().BeTrue();
            cluster.Do(new SetWorkerMaintenance(id, 0));
        }

        workers.Dead.Add(2);
        workers.Run(600_000);

        cluster.Worker(2).Shards.Should().BeEmpty();
        phases.Should().Equal(Enum.GetValues<MovePhase>());
    }

    private static SortedDictionary<ulong, string> Routes(PlacementSnapshot state) => new(
        state.Shards.ToDictionary(entry => entry.Key, entry => Describe(ShardRouter.RouteOf(state, entry.Value))));

    private static string Describe(ShardStatus route) =>
        $"{route.Shard.LeaderId} of {string.Join(", ", route.Shard.RouteReplicas)} at {route.Shard.RouteEpoch}, "
        + $"searches at {string.Join(", ", route.Targets.Select(worker => worker.Id))}";
}
