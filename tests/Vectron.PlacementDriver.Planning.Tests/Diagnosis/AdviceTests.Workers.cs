using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <content>The advice about workers and about placement.</content>
public sealed partial class AdviceTests
{
    private Advice[] WorkerAdvice =>
    [
        new("frozen", "freeze leave", () => Run(Apply(Running(), new DeclareRestore("")), 1), fleet => Apply(fleet, new LeaveFreeze(Force: false))),
        new("shards-no-majority", "bring the missing workers back", () => Stop(Running("a a a"), 1, 2), fleet => fleet.StartWorkers(1, 2)),
        new("shards-leaderless", "a majority of its replicas running", () => Stop(Running("a a a"), 1, 2), fleet => fleet.StartWorkers(1, 2)),
        new("shards-starting", "wait",
            () => Apply(Start("a a a"), new CreateCollection("docs", 4, Distance.Cosine)), _ => { }),
        new("shards-at-risk", "bring the missing workers back", () => Stop(Running("a a a"), 1), fleet => fleet.StartWorkers(1)),
        new("shards-at-risk", "raise the replication factor to 3", () => AfterMoves("a a a a",
            fleet => Run(LowerWithoutAScrub(fleet, 2), 10)), fleet => Place(fleet, 3), Extended),
        new("shards-under-replicated", "explain SHARD", () => Stop(Running("a a a"), 1), StartWorkersThatExplainCallsSilent),
        new("last-copy", "explain SHARD", () => Stop(Running("a a a"), 1, 2),
            StartWorkersThatExplainCallsSilent, Extended),
        new("common-cause", "bring the workers back", () => Stop(Running("a a a"), 1, 2, 3),
            fleet => fleet.StartWorkers(1, 2, 3)),
        new("worker-suspect", "start any worker", () => SilentWorkerTests.Crash(Running(), 1),
            fleet => fleet.StartWorkers(1)),
        new("worker-down", "start it again", () => Stop(Running(), 1), fleet => fleet.StartWorkers(1)),
        new("worker-down", "worker disk-lost 1", () => Stop(Running(), 1), fleet => Apply(fleet, new DeclareDiskLost(1))),
        new("worker-down", "remove it", () => Stop(Start("a a a a"), 1), fleet => Apply(fleet, new RemoveWorker(1))),
        new("worker-retired", "it gets a new id", () => Run(Apply(Stop(Running("a a a"), 1), new DeclareDiskLost(1)), 2), ReplaceRetiredWorker),
        new("worker-data-missing", "mount its volume and start it again", WithEmptyDisk,
            MountVolume, Extended),
        new("worker-data-missing", "worker disk-sound 1", WithEmptyDisk,
            fleet => Apply(fleet, new DeclareDiskSound(1)).StartWorkers(1), Extended),
        new("worker-data-missing", "worker disk-lost 1", WithEmptyDisk,
            fleet => Apply(fleet, new DeclareDiskLost(1)), Extended),
        new("worker-joining", "should send a heartbeat", () => Register(Running(), 1, "a"), fleet => fleet.Workers.SendHeartbeat(1)),
        new("worker-later", "mount the correct directory", () => Apply(Running(), TestCluster.Heartbeat(1) with { RunningShards = [99] }), fleet => fleet.StartWorkers(1)),
        new("worker-disk", "mount the right one", RunningAnotherWorkersShard, fleet => fleet.StartWorkers(1)),
        new("worker-hung", "restart it", () => Apply(Running("a a a"), new MarkHungReplicas([new HungReplicas(2, [1])])), fleet => fleet.StartWorkers(2)),
        new("worker-changed", "its former settings", () => Register(Running(), 1, "b"),
            fleet => Register(fleet, 1, "a"), Extended),
        new("worker-unsteady", "see its log for the cause", RestartingAgainAndAgain, _ => { }),
        new("worker-slow", "check its log, disk and network", WithSlowNewcomer,
            fleet => fleet.Workers.FallingBehind.Clear(), Moving),
        new("worker-draining", "wait until it is empty", Draining, _ => { }, Extended),
        new("worker-draining", "worker undrain 1", Draining, fleet => Apply(fleet, new UndrainWorker(1)), Extended),
        new("worker-drained", "worker remove 1", Drained,
            fleet => Apply(Stop(fleet, 1), new RemoveWorker(1)), Extended),
        new("worker-drained", "disk will be deleted, run 'vectron-pd worker decommission 1'", Drained,
            fleet => Decommission(Stop(fleet, 1), 1), Extended),
        new("worker-down", "disk will be deleted, run 'vectron-pd worker decommission 1'", () => Stop(Drained(), 1),
            fleet => Decommission(fleet, 1), Extended),
        new("pool-members", "pools remove misspelt:9191",
            () => Apply(Running(), new SetWorkerPool("large", ["misspelt:9191"], Forced: false)),
            fleet => Apply(fleet, new SetWorkerPool(PoolName.Default, ["misspelt:9191"], Forced: false))),
        new("worker-disk-full", "add workers", WithFullDisk, fleet => Rebalance(fleet.AddWorkers("a a a")), Extended),
        new("replicas-outside-group", "wait until the worker has opened its shards", WithWorkerThatNamesNoLeader, _ => { }),

        // The driver cannot see that the folders are gone, so this finding ends with the time that its outlook names.
        new("deleted-shard-folders", "delete these folders", WithFoldersOfDeletedShards, fleet => After(fleet, LeftFolders.KeptMs)),
        new("basic-workers", "workers that send running_shards", () => Running(),
            fleet => fleet.ChangeKind(FleetKind.Today), [FleetKind.Basic]),
        new("shards-over-replicated", "a new collection", () => Place(Running(), 1),
            fleet => Apply(fleet, new DeleteCollection("docs")), [FleetKind.Basic]),
        new("list-too-long", "delete collections", WithTooLongList, fleet => Apply(fleet, [.. fleet.State.Collections.Keys.Select(name => new DeleteCollection(name))])),
    ];

    private Advice[] PlacementAdvice =>
    [
        new("replication-factor", "start workers",
            () => Apply(Stop(Start("a"), 1), new RemoveWorker(1)), fleet => fleet.AddWorkers("a a a")),
        new("replication-factor", "start more workers", () => Running("a"), fleet => fleet.AddWorkers("a a"), Extended),
        new("replication-factor", "--replication-factor 1", () => Running("a a"), LowerFactorToOne),
        new("replication-factor", "bring the missing workers back", () => Stop(Running("a a a"), 3), fleet => fleet.StartWorkers(3)),
        new("room", "add at least one worker", () => Running("a a a"), fleet => fleet.AddWorkers("a")),
        new("no-spare", "add a worker", Drained, fleet => fleet.AddWorkers("a"), Extended),
        new("rule-too-narrow", "add workers that satisfy them", () => Place(Running("a a b b"), 3, "a"),
            fleet => fleet.AddWorkers("a"), Extended),
        new("rule-too-narrow", "correct the rules", () => Place(Running("a a b b"), 3, "a"), fleet => Place(fleet, 3)),
        new("collection-rules", "add workers that satisfy the rules", () => Run(Place(Running("a a b b"), 3, "a"), 5),
            fleet => fleet.AddWorkers("a"), Extended),
        new("rule-unknown-name", "correct the rule", () => Place(Running(), 3, "A"),
            fleet => Place(fleet, 3, "a"), Extended),
        new("location-spelling", "the same spelling", () => Start("a A b b"),
            fleet => Register(fleet, 2, "a"), Extended),
        new("location-spelling", "use one spelling", () => Place(Running(), 3, "A"),
            fleet => Place(fleet, 3, "a"), Extended),
        new("zone-layout", "set a zone on every worker", () => Start("a a b b /"),
            fleet => Register(fleet, 5, "a"), Extended),
        new("zone-layout", "add workers to it", () => Start("a a a b"), fleet => fleet.AddWorkers("b"), Extended),
        new("zone-spread", "add workers to the other zones", () => AfterALongOutage("a b c a b", 3),
            fleet => fleet.AddWorkers("c"), Extended),
        new("rack-spread", "add workers to the other racks", () => AfterALongOutage("a/1 a/2 a/3 a/1 a/2", 3),
            fleet => fleet.AddWorkers("a/3"), Extended),
        new("host-spread", "add workers on a third host", () => Start("a@x a@x a@y").CreateCollection(),
            fleet => fleet.AddWorkers("a@z"), Moving),
        new("collection-spread", "vectron-pd rebalance", () => Running("a a a").AddWorkers("a a a"), Rebalance),
        new("balancing-waits", "vectron-pd rebalance",
            () => Run(Set(Running("a a a"), "newcomer_wait_ms", 3_600_000).AddWorkers("a"), 1), Rebalance, Moving),
        new("paused", "scheduling resume rebalance", () => Apply(Running(), new PauseScheduling(SchedulingKind.Rebalance, "")), fleet => Apply(fleet, new ResumeScheduling(SchedulingKind.Rebalance))),
    ];

    private static void Rebalance(Fleet fleet) =>
        Apply(fleet, MovePlanner.CreateRebalanceCommand(fleet.State) is { } command ? [command] : []);

    private static void StartWorkersThatExplainCallsSilent(Fleet fleet)
    {
        var explanation = fleet.ExplainShard(1);
        fleet.StartWorkers([.. fleet.State.Workers.Keys.Where(id => explanation.Split('\n').Any(line => line.Contains($"orker {id}", StringComparison.Ordinal) && line.Contains("silent", StringComparison.Ordinal)) && fleet.Workers.DeadWorkers.Contains(id))]);
    }

    private Fleet WithEmptyDisk()
    {
        var fleet = MissingDataTests.StartWithData(Start("a a a"));
        fleet.Cluster.Register(1, "a", fleet.Workers.Capabilities).IsAccepted.Should().BeFalse();
        return Stop(fleet, 1);
    }

    private static void MountVolume(Fleet fleet)
    {
        fleet.Workers.Capabilities = [.. fleet.Workers.Capabilities, WorkerCapability.HasData];
        fleet.StartWorkers(1);
    }

    private Fleet RunningAnotherWorkersShard()
    {
        var fleet = Running();
        return Apply(fleet, TestCluster.Heartbeat(1) with { RunningShards = [fleet.Shards.First(shard => !shard.IsHost(1)).Id] });
    }

    private Fleet WithWorkerThatNamesNoLeader()
    {
        var fleet = Running("a a a");
        var follower = fleet.State.Workers.Keys.First(id => id != fleet.Cluster.Shard(1).LeaderId);
        for (var i = 0; i < 4; i++)
        {
            fleet.Cluster.UnixMs += 5_000;
            Apply(fleet, TestCluster.Heartbeat(follower) with { RunningShards = [.. fleet.State.Shards.Keys], Leaders = [new ShardLeaderReport(1, 0)] });
        }

        return fleet;
    }

    private Fleet WithFoldersOfDeletedShards()
    {
        var fleet = Run(Apply(Stop(Running("a a a").CreateCollection("other"), 3), new DeleteCollection("docs")), 1);
        fleet.Workers.DeadWorkers.Clear();
        foreach (var shardId in Enumerable.Range(1, 8))
        {
            fleet.Workers[(ulong)shardId].StopReplica(3);
        }

        fleet.StartWorkers(3);
        return Run(fleet, 1);
    }

    private Fleet RestartingAgainAndAgain()
    {
        var fleet = Running();
        for (var i = 0; i < 3; i++)
        {
            Run(fleet, 1).StartWorkers(1);
        }

        return fleet;
    }

    private Fleet WithSlowNewcomer()
    {
        var fleet = Running();
        fleet.Workers.FallingBehind.Add(5);
        return Run(fleet.AddWorkers("a"), 10);
    }

    private Fleet WithFullDisk()
    {
        var fleet = Running("a a a");
        fleet.Workers.DiskUsageProvider = (_, replicas) => replicas * 11_000;
        return Run(fleet, 1);
    }

    // The leader forgets a retired worker once it holds no replicas.
    private static void ReplaceRetiredWorker(Fleet fleet) =>
        Apply(Run(fleet.AddWorkers("a"), 15), new ForgetWorkers([new SilentWorker(1, fleet.Cluster.Worker(1).LastHeartbeatUnixMs)]));

    private Fleet Draining()
    {
        var fleet = Start("a a a a");
        fleet.Workers.HasWriteTraffic = false;
        Apply(fleet.CreateCollection(), new DrainWorker(1)).Workers.HasWriteTraffic = true;
        fleet.Workers.RunFor(5_000);
        return fleet;
    }

    private Fleet Drained() => AfterMoves("a a a a", fleet => Run(Apply(fleet, new DrainWorker(1)), 20));

    // A search-only worker gets all shards in its list. The other workers are stopped only to save time.
    private Fleet WithTooLongList()
    {
        var fleet = Set(
            Register(Start("a a a a a a a a a"), 10, "a", WorkerCapability.SearchOnly), "shards_per_collection", 4_096);

        // Only a worker that was away while the cluster grew can return to a list that is too long.
        Stop(fleet, 10);
        fleet.StopWorkers([.. fleet.State.Workers.Keys.Where(id => id != 10)]);
        var creations = Enumerable.Range(0, 5)
            .Select(number => new CreateCollection($"tenant-{number}", 4, Distance.Cosine));
        fleet.Workers.DeadWorkers.Remove(10);
        return Apply(fleet, [.. creations, TestCluster.Heartbeat(10)]);
    }

    // The worker's replicas were replaced, and it cannot get them back.
    private Fleet AfterALongOutage(string locations, ulong workerId)
    {
        var fleet = AfterMoves(locations, running => Run(Stop(running, workerId), 10));
        fleet.StartWorkers(workerId);
        return Run(fleet, 5);
    }

    private static void Decommission(Fleet fleet, ulong workerId)
    {
        Apply(fleet, new DecommissionWorkers([workerId]));
        Apply(fleet, new RetireDrainedWorkers());
    }
}
