using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <content>The advice about limits, workers with many replicas, and large shards.</content>
public sealed partial class AdviceTests
{
    private Advice[] LimitAdvice =>
    [
        new("limits", "settings set max_workers=N", () => Set(Running(), "max_workers", 5),
            fleet => Set(fleet, "max_workers", 10)),
        new("limits", "delete some", () => Set(Running(), "max_collections", 1),
            fleet => Apply(fleet, new DeleteCollection("docs"))),
        new("worker-crowded", "fewer shards", WithCrowdedWorker, RecreateWithFewerShards, [FleetKind.FullSnapshots]),
        new("split-requested", "collections split --cancel", WithRequestedSplit,
            fleet => Apply(fleet, new CancelSplit("docs")), [FleetKind.FullSnapshots]),
        new("counts-wrong", "change 20 sees their keys", WithCountsOfZero,
            fleet => Count(fleet, 600), [FleetKind.FullSnapshots]),
        new("copies-without-split", "vectron-pd scrub docs", WithSuccessorsOnOldWorkers,
            fleet => Scrub(fleet), [FleetKind.FullSnapshots]),
        new("shards-large", "a new collection with 16 shards", WithLargeShards, RecreateWithMoreShards, Extended),
    ];

    private Fleet WithCountsOfZero() => Run(Scrub(Count(Set(Written(), "merge_vectors", 100), 0)), 1);

    private static Fleet Count(Fleet fleet, long vectors)
    {
        fleet.Workers.ShardLoadProvider = (_, shardId) => new ShardLoad(shardId, vectors, 0);
        return Run(fleet, 1);
    }

    // Only a lower feature level lets such a shard go to these workers.
    private Fleet WithSuccessorsOnOldWorkers()
    {
        var fleet = Written();
        var successor = fleet.Shards.First() with { PlacementReason = MessageCode.PlanRequestedSplit.With(2) };
        var shards = fleet.State.Shards.SetItem(successor.Id, successor);
        fleet.Cluster.Machine.Restore(fleet.State with { Shards = shards });
        return fleet;
    }

    // Each collection holds 800,000 vectors.
    private Fleet WithLargeShards()
    {
        var fleet = Running();
        fleet.Workers.ShardLoadProvider = (_, shardId) =>
            new ShardLoad(shardId, 800_000 / fleet.State.Settings.ShardsPerCollection, 0);
        return Run(fleet, 1);
    }

    private static void RecreateWithMoreShards(Fleet fleet) =>
        Set(Apply(fleet, new DeleteCollection("docs")), "shards_per_collection", 16).CreateCollection("more");

    private Fleet WithCrowdedWorker()
    {
        var fleet = Set(Set(Start("a"), "replication_factor", 1), "shards_per_collection", 250);
        var registration = TestCluster.Registration(1, "a", fleet.Workers.Capabilities);
        Apply(fleet, registration with { Resources = new WorkerResources(1, 16L << 30, Fleet.DiskBytes) });
        fleet.Workers.SendHeartbeat(1);
        return fleet.CreateCollection();
    }

    private static void RecreateWithFewerShards(Fleet fleet) =>
        Set(Apply(fleet, new DeleteCollection("docs")), "shards_per_collection", 1).CreateCollection();

    // These workers cannot split, as if they had been downgraded after the request.
    private Fleet WithRequestedSplit()
    {
        var fleet = Written();
        var docs = fleet.State.Collections["docs"];
        var request = new SplitRequest(2 * docs.Routes.ShardIds.Length, Parts: 2, docs.Routes.ShardIds, true);
        var collections = fleet.State.Collections.SetItem("docs", docs with { Split = request });
        fleet.Cluster.Machine.Restore(fleet.State with { Collections = collections });
        return fleet;
    }
}
