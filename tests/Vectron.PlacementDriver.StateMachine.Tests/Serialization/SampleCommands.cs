using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Takeover;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>One sample of each command, with a distinct value in every member.</summary>
internal static class SampleCommands
{
    public static IReadOnlyDictionary<string, Command> ByName { get; } = new Dictionary<string, Command>
    {
        ["InitializeCluster"] = new InitializeCluster(
            new ClusterIdentity(7, "0123456789abcdef0123456789abcdef"), ClusterSettings.Default),
        ["RaiseFeatureLevel"] = new RaiseFeatureLevel(2),
        ["UpdateSettings"] = new UpdateSettings(
            [new SettingValue("max_workers", 100), new SettingValue("unhealthy_after_ms", 20_000)], "alice"),
        ["RegisterPeer"] = new RegisterPeer(2, "node-2:6001", "node-2:7001", "fedcba9876543210fedcba9876543210", "0.1.0"),
        ["RegisterWorker"] = new RegisterWorker(
            "10.0.0.1:9190",
            "10.0.0.1:9191",
            ["gpu", "write"],
            new WorkerResources(8, 68_719_476_736, 1_099_511_627_776),
            new WorkerLocation("rack-1", "zone-1", "region-1"),
            "disk-1"),
        ["RecordHeartbeat"] = new RecordHeartbeat(
            1,
            new WorkerLoad(1_000, 2_000, 50_000, 1_370, 50_001, 1_500, 3),
            [1, 18_446_744_073_709_551_615],
            [new ShardLeaderReport(1, 2)],
            [new ShardMembershipReport(1, 3, [1, 2, 3])],
            [new ShardProgressReport(1, 9, 1)])
        {
            ShardLoads = [new ShardLoad(1, 1_000_000, 12_500)],
            Origins = [new OriginReport(1, 9, true, 4)],
        },
        ["RecordSteadyBeats"] = new RecordSteadyBeats(
            1_795_424_869_000,
            [1, 2],
            [0, 4_870],
            [
                new WorkerLoadUpdate(2)
                {
                    Load = new WorkerLoad(1_000, 2_000, 50_000, 1_370, 50_001, 1_500, 3),
                    ShardLoads = [new ShardLoad(1, 1_000_000, 12_500)],
                    Indexes = [new ReplicaIndex(1, 120)],
                },
            ]),
        ["MarkWorkersSuspect"] = new MarkWorkersSuspect([new SilentWorker(1, 1_795_424_868_000)]),
        ["MarkWorkersUnhealthy"] = new MarkWorkersUnhealthy([new SilentWorker(1, 1_795_424_869_000)]),
        ["MarkHungReplicas"] = new MarkHungReplicas([new HungReplicas(1, [2, 5]), new HungReplicas(3, [])]),
        ["MarkWorkersDown"] = new MarkWorkersDown([new SilentWorker(1, 1_795_424_269_000)]),
        ["ForgetWorkers"] = new ForgetWorkers([new SilentWorker(1, 1_795_324_869_000)]),
        ["DrainWorker"] = new DrainWorker(3),
        ["UndrainWorker"] = new UndrainWorker(3),
        ["SetWorkerMaintenance"] = new SetWorkerMaintenance(3, 1_795_424_969_000),
        ["RemoveWorker"] = new RemoveWorker(3),
        ["DeclareDiskLost"] = new DeclareDiskLost(3),
        ["DeclareDiskLostByForce"] = new DeclareDiskLost(3) { Force = true },
        ["DecommissionWorkers"] = new DecommissionWorkers([3, 4]),
        ["SetWorkerPool"] = new SetWorkerPool("large", ["3", "w9:9191"], Forced: false),
        ["SetCollectionPool"] = new SetCollectionPlacement(
            "docs", 3, CollectionPlacement.Default with { Pool = "large" }, Forced: false)
        {
            ForcesPool = true,
        },
        ["SplitCollection"] = new SplitCollection("docs", 16, SkipsBackup: true),
        ["CancelSplit"] = new CancelSplit("docs"),
        ["RecordReshapeBackup"] = new RecordReshapeBackup(NextShardId: 19),
        ["RecordComparedCounts"] = new RecordComparedCounts([new(9, Epoch: 2) { Difference = new(3, 400, 1, 600) }]),
        ["LeaveFreezeWithLoss"] = new LeaveFreeze(Force: true) { AcceptsLoss = true },
        ["RetireDrainedWorkers"] = new RetireDrainedWorkers(),
        ["DeclareDiskSound"] = new DeclareDiskSound(3),
        ["AdmitName"] = new StateMachine.Access.AdmitName("operator/tom", IssuedUpToUnixMs: 1_800_000_000_000),
        ["AdoptRevocations"] = new StateMachine.Access.AdoptRevocations(
            "backup.jsonl", [new("operator/tom", 10, 11) { BlockedUnixMs = 11, AdmittedUnixMs = 12 }]),
        ["RevokeName"] = new StateMachine.Access.RevokeName("operator/tom", IssuedUpToUnixMs: 1_800_000_000_000),
        ["RegisterReranker"] = new RegisterReranker(
            "10.0.1.1:9190", ["gpu"], new WorkerResources(8, 1_024, 2_048), new WorkerLocation("rack-1", "zone-1", "region-1")),
        ["RecordRerankerHeartbeat"] = new RecordRerankerHeartbeat(2, new WorkerLoad(0, 0, 1, 2, 3, 4, 0)),
        ["MarkRerankersSilent"] = new MarkRerankersSilent([new SilentReranker(2, 1_795_424_869_000)]),
        ["ImportCluster"] = new ImportCluster(
            "0123456789abcdef0123456789abcdef",
            "old:6001",
            1,
            2,
            [new ImportedWorker(3, "10.0.0.3:9190", "10.0.0.3:9191", SearchOnly: true, Healthy: false)],
            [new ImportedReranker(4, "10.0.1.1:9190")],
            [new ImportedCollection("docs", 128, Distance.Dot, 3, [new ImportedShard(5, new KeyRange(6, 18_446_744_073_709_551_615), 7, [8, 9], 9)])]),
        ["MarkCopies"] = new MarkCopies(3, [8, 9], ["a", ""]),
        ["ConfirmCopies"] = new ConfirmCopies(3, 1_000, [new CheckedShard(8, 2), new CheckedShard(9, 18_446_744_073_709_551_615)]),
        ["RequestRepairs"] = new RequestRepairs([new CopyToRepair(8, 3, 2, AcceptsLoss: true)]),
        ["RecordScrub"] = new RecordScrub([new ScrubbedShard(8, 2, [1, 3], [3])]),
        ["RecordScrubResult"] = new RecordScrub(
            [new ScrubbedShard(8, 2, [1, 3], [], new ScrubResult(40, 900, [new CopyFinding(3, CopyVerdict.Stale, 95, "a")], [new CopyDifference(3, 1, "b"), new CopyDifference(1, 3)]))]),
        ["RecordEmptyScrub"] = new RecordScrub(
            [new ScrubbedShard(8, 2, [], [], new ScrubResult(40, 900, [], []) { IsEmpty = true })]),
        ["MoveReplica"] = new MoveReplica(9, 1, 2),
        ["CancelMove"] = new CancelMove(9),
        ["SetDeleteProtection"] = new SetDeleteProtection("docs", IsProtected: true),
        ["DeclareRestore"] = new DeclareRestore("tape 7"),
        ["LeaveFreeze"] = new LeaveFreeze(true),
        ["BeginRestore"] = new BeginRestore("tape 7"),
        ["AddRestorePart"] = new AddRestorePart(18_446_744_073_709_551_615, 3, [0x1f, 0x8b, 0xff, 0x00]),
        ["FinishRestore"] = new FinishRestore(12, 4, new string('c', 64)),
        ["AbandonRestore"] = new AbandonRestore(12, 4, "its sender gave up"),
        ["RecordNewerBackup"] = new RecordNewerBackup(2, 4, 512_345_017),
        ["CreateFirstCollection"] = new CreateCollection("docs", 4, Distance.Cosine) { FirstShardId = 7001 },
        ["RecordOldBackup"] = new RecordOldBackup(2, "10.0.0.3:9191", 3, 16),
        ["SkipIdsAfterRestart"] = new SkipIdsAfterRestart(512_345_017),
        ["AdvanceClock"] = new AdvanceClock(),
        ["RecordMemberChange"] = new RecordMemberChange(MemberChange.Readmitted, 3),
        ["RecordLeader"] = new RecordLeader(2, 7),
        ["RecordOutage"] = new RecordOutage(OutageChange.RouteLost, [new AffectedCollection("docs", [1, 2])]),
        ["PauseScheduling"] = new PauseScheduling(SchedulingKind.LeaderBalance, "night shift"),
        ["ResumeScheduling"] = new ResumeScheduling(SchedulingKind.Repair),
        ["StartMoves"] = new StartMoves(
            [new MoveStart(9, MoveKind.Rebalance, 1, 2, 3, CodedMessage.FromText("worker 1 has 7 replicas"))]),
        ["ReviewMoves"] = new ReviewMoves([8, 9]),
        ["ReplaceUnledShards"] = new ReplaceUnledShards([8, 9]),
        ["PreferLeaders"] = new PreferLeaders([new LeaderPreference(9, 3, 2)]),
        ["StartReshapes"] = new StartReshapes(
            [new ReshapeStart(ReshapeKind.Merge, [8, 9], [1, 3], 9, CodedMessage.FromText("shards 8 and 9 hold 12 vectors together"))]),
        ["ReviewReshapes"] = new ReviewReshapes([8]),
        ["CreateCollection"] = new CreateCollection("docs", 128, Distance.Euclidean),
        ["SetCollectionPlacement"] = new SetCollectionPlacement(
            "docs", 5, new CollectionPlacement(["gpu"], ["zone-1", "zone-2"], ["zone-3"]), Forced: true),
        ["DeleteCollection"] = new DeleteCollection("docs <é>"),
    };
}
