using System.Collections.Immutable;
using System.IO.Compression;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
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
using Vectron.PlacementDriver.StateMachine.Serialization;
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

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>Rounds that repeat every kind of command, with long texts and lists where a command takes them.</summary>
internal static class RepeatedCommands
{
    private static readonly Type AdvanceClock = FindInternalCommand("AdvanceClock");
    private static readonly Type RecordOldBackup = FindInternalCommand("RecordOldBackup");
    private static readonly Type RecordNewerBackup = FindInternalCommand("RecordNewerBackup");

    /// <summary>The commands that change nothing when they are repeated.</summary>
    public static readonly Type[] WithoutEffect =
        [typeof(InitializeCluster), typeof(RaiseFeatureLevel), AdvanceClock, typeof(SkipIdsAfterRestart)];

    public static IReadOnlyDictionary<string, Round> ByName { get; } = new Round[]
    {
        new(RepeatFirstCommands, WithoutEffect),
        new(ChangeSettings, typeof(UpdateSettings)),
        new(ReplaceNode, typeof(RegisterPeer)),
        new(AddNode, typeof(RecordMemberChange)),
        new(ElectLeader, typeof(RecordLeader)),
        new(SufferOutage, typeof(RecordOutage)),
        new(RegisterInALoop, typeof(RegisterWorker)),
        new(RestartWorker, typeof(RegisterWorker), typeof(RecordHeartbeat)),
        new(ReturnToOlderBuild, typeof(DeclareDiskSound)),
        new(RestartSearchOnlyWorker, typeof(RegisterWorker), typeof(RecordHeartbeat)),
        new(ReportLoads, typeof(RecordSteadyBeats)),
        new(LoseWorker, typeof(MarkWorkersSuspect), typeof(MarkWorkersUnhealthy), typeof(MarkWorkersDown)),
        new(HangReplicas, typeof(MarkHungReplicas)),
        new(DropWorkers, typeof(RemoveWorker), typeof(DeclareDiskLost), typeof(ForgetWorkers)),
        new(DecommissionWorker, typeof(DecommissionWorkers), typeof(RetireDrainedWorkers)),
        new(ChangePool, typeof(SetWorkerPool)),
        new(ServiceWorker, typeof(DrainWorker), typeof(UndrainWorker), typeof(SetWorkerMaintenance)),
        new(Scrub, typeof(MarkCopies), typeof(RequestRepairs), typeof(ConfirmCopies), typeof(RecordScrub)),
        new(ReplaceReranker, typeof(RegisterReranker), typeof(RecordRerankerHeartbeat), typeof(MarkRerankersSilent)),
        new(Freeze, typeof(DeclareRestore), typeof(LeaveFreeze)),
        new(Pause, typeof(PauseScheduling), typeof(ResumeScheduling)),
        new(Revoke, typeof(RevokeName), typeof(AdmitName), typeof(AdoptRevocations)),
        new(MoveByHand, typeof(MoveReplica), typeof(CancelMove)),
        new(FailMove, typeof(StartMoves), typeof(ReviewMoves)),
        new(PreferLeader, typeof(PreferLeaders)),
        new(FailSplit, typeof(StartReshapes), typeof(ReviewReshapes), typeof(RecordReshapeBackup)),
        new(CallSplitOff, typeof(SplitCollection), typeof(CancelSplit)),
        new(CompareCounts, typeof(RecordComparedCounts)),
        new(ReplaceTenant, typeof(CreateCollection), typeof(DeleteCollection)),
        new(ChangeRules, typeof(SetCollectionPlacement), typeof(SetDeleteProtection)),
        new(FindNewerBackup, RecordNewerBackup),
        new(ReplaceUnledShard, typeof(ReplaceUnledShards)) { NeedsNewCluster = true },
        new(Import, typeof(ImportCluster)) { NeedsNewCluster = true },
        new(FailRestore, typeof(BeginRestore), typeof(AddRestorePart), typeof(AbandonRestore))
        {
            NeedsNewCluster = true,
        },
        new(Restore, typeof(FinishRestore)) { NeedsNewCluster = true },
        new(FindOldBackup, RecordOldBackup) { NeedsNewCluster = true },
    }.ToDictionary(round => round.Play.Method.Name);

    private static void RepeatFirstCommands(RepeatingCluster cluster)
    {
        cluster.Apply(new InitializeCluster(cluster.State.Identity!, ClusterSettings.Default));
        cluster.Apply(new RaiseFeatureLevel(FeatureLevels.Newest));
        cluster.Apply((Command)Activator.CreateInstance(AdvanceClock)!);
        cluster.Apply(new SkipIdsAfterRestart(cluster.State.NextShardId));
    }

    private static void ChangeSettings(RepeatingCluster cluster)
    {
        for (var i = 0; i < 20; i++)
        {
            cluster.Apply(new UpdateSettings([new SettingValue("max_workers", 100 + i)], cluster.Text(i)));
        }
    }

    private static void ReplaceNode(RepeatingCluster cluster) => cluster.Apply(
        new RegisterPeer(1, $"{cluster.Text(1)}:1", $"{cluster.Text(2)}:2", new string('b', 32), "1.0.0"));

    private static void AddNode(RepeatingCluster cluster) =>
        cluster.Apply(new RecordMemberChange(MemberChange.Added, NodeId: 2));

    private static void ElectLeader(RepeatingCluster cluster) => cluster.Apply(new RecordLeader(1, cluster.Round));

    private static void SufferOutage(RepeatingCluster cluster)
    {
        cluster.Apply(new RecordOutage(OutageChange.RouteLost, [new(cluster.Shard.Collection, [1, 2, 3])]));
        cluster.Apply(new RecordOutage(OutageChange.Ended, [new(cluster.Shard.Collection, [])]));
    }

    private static void RegisterInALoop(RepeatingCluster cluster)
    {
        for (var i = 0; i < 20; i++)
        {
            cluster.Apply(RepeatingCluster.CreateRegistration("faulty") with { GrpcAddress = $"{cluster.Text(i)}:1" });
        }
    }

    private static void RestartWorker(RepeatingCluster cluster)
    {
        var registration = RepeatingCluster.CreateRegistration("worker-1");
        cluster.Apply(registration with { Capabilities = [.. registration.Capabilities, .. CreateTexts(cluster, 30)] });
        cluster.Beat(1);
    }

    private static void ReturnToOlderBuild(RepeatingCluster cluster)
    {
        var registration = RepeatingCluster.CreateRegistration("worker-1");
        cluster.Apply(registration with { Capabilities = [.. registration.Capabilities, WorkerCapability.HasData] });
        cluster.Beat(1);
        cluster.Apply(registration);
        cluster.Apply(new DeclareDiskSound(1));
    }

    private static void RestartSearchOnlyWorker(RepeatingCluster cluster)
    {
        var registration = RepeatingCluster.CreateRegistration("search") with
        {
            Capabilities = [WorkerCapability.SearchOnly],
        };
        var id = cluster.Apply(registration).Id;
        cluster.Apply(new RecordHeartbeat(id, WorkerLoad.None, [], [], [], []));
        cluster.Apply(new RecordHeartbeat(id, WorkerLoad.None, [.. cluster.State.Shards.Keys], [], [], []));
    }

    private static void ReportLoads(RepeatingCluster cluster)
    {
        var heartbeat = cluster.CreateHeartbeat(1);
        var update = new WorkerLoadUpdate(1)
        {
            ShardLoads = heartbeat.ShardLoads,
            Indexes = [.. heartbeat.Progress.Select(report => new ReplicaIndex(report.ShardId, report.AppliedIndex))],
        };
        cluster.Apply(new RecordSteadyBeats(cluster.Host.NowUnixMs, [1], [0], [update]));
    }

    private static void LoseWorker(RepeatingCluster cluster)
    {
        var silent = cluster.Silence(1);
        cluster.Apply(new MarkWorkersSuspect([silent]));
        cluster.Apply(new MarkWorkersUnhealthy([silent]));
        cluster.Apply(new MarkWorkersDown([silent]));
        cluster.BeatAll();
    }

    private static void HangReplicas(RepeatingCluster cluster)
    {
        cluster.Apply(new MarkHungReplicas([new HungReplicas(1, [.. cluster.State.Workers[1].Shards])]));
        cluster.Apply(new MarkHungReplicas([new HungReplicas(1, [])]));
    }

    private static void DropWorkers(RepeatingCluster cluster)
    {
        cluster.Apply(new RemoveWorker(cluster.AddWorker(1)));
        cluster.Apply(new DeclareDiskLost(cluster.AddWorker(2)));
        var silent = cluster.Silence(cluster.AddWorker(3));
        cluster.Apply(new MarkWorkersDown([silent]));
        cluster.Apply(new ForgetWorkers([silent]));
    }

    private static void ChangePool(RepeatingCluster cluster)
    {
        cluster.Apply(new SetWorkerPool("large", ["1", "later.test:9191"], Forced: true));
        cluster.Apply(new SetWorkerPool(PoolName.Default, ["1", "later.test:9191"], Forced: true));
    }

    private static void DecommissionWorker(RepeatingCluster cluster)
    {
        cluster.Apply(new DecommissionWorkers([cluster.AddWorker(1)]));
        cluster.Apply(new RetireDrainedWorkers());
    }

    private static void ServiceWorker(RepeatingCluster cluster)
    {
        cluster.Apply(new DrainWorker(1));
        cluster.Apply(new UndrainWorker(1));
        cluster.Apply(new SetWorkerMaintenance(1, cluster.Host.NowUnixMs + 60_000));
        cluster.Apply(new SetWorkerMaintenance(1, 0));
        cluster.Beat(1);
    }

    private static void Scrub(RepeatingCluster cluster)
    {
        ImmutableArray<Shard> shards = [.. cluster.State.Workers[1].Shards.Select(id => cluster.State.Shards[id])];
        cluster.Apply(new MarkCopies(1, [.. shards.Select(shard => shard.Id)], CreateTexts(cluster, shards.Length)));
        cluster.Apply(new RequestRepairs(
            [.. shards.Select(shard => new CopyToRepair(shard.Id, 1, shard.Epoch, AcceptsLoss: true))]));
        cluster.Apply(new ConfirmCopies(
            1, cluster.State.Revision, [.. shards.Select(shard => new CheckedShard(shard.Id, shard.Epoch))]));
        cluster.Apply(new RecordScrub([.. shards.Select(shard => new ScrubbedShard(
            shard.Id, shard.Epoch, shard.Replicas, [], new ScrubResult(cluster.State.Revision, 10, [], [])))]));
    }

    private static void ReplaceReranker(RepeatingCluster cluster)
    {
        var id = cluster.Apply(
            new RegisterReranker("reranker:1", CreateTexts(cluster, 64), new(0, 0, 0), new("", "", ""))).Id;
        cluster.Apply(new RecordRerankerHeartbeat(id, WorkerLoad.None));
        cluster.Time.Advance(TimeSpan.FromMinutes(1));
        cluster.Apply(
            new MarkRerankersSilent([new SilentReranker(id, cluster.State.Rerankers[id].LastHeartbeatUnixMs)]));
    }

    private static void Freeze(RepeatingCluster cluster)
    {
        cluster.Apply(new DeclareRestore(cluster.Text()));
        cluster.BeatAll();
        cluster.Apply(new LeaveFreeze(Force: true));
    }

    private static void Pause(RepeatingCluster cluster)
    {
        foreach (var kind in Enum.GetValues<SchedulingKind>())
        {
            cluster.Apply(new ResumeScheduling(kind));
            cluster.Apply(new PauseScheduling(kind, cluster.Text()));
        }
    }

    private static void Revoke(RepeatingCluster cluster)
    {
        var name = $"operator-{cluster.Round % 500}";
        cluster.Apply(new AdoptRevocations("backup.jsonl", [new(name, cluster.Round, cluster.Round)]));
        cluster.Apply(new RevokeName(name, IssuedUpToUnixMs: cluster.Round));
        cluster.Apply(new AdmitName(name, IssuedUpToUnixMs: cluster.Round));
    }

    private static void MoveByHand(RepeatingCluster cluster)
    {
        cluster.Apply(new MoveReplica(cluster.Shard.Id, cluster.Shard.Replicas[1], cluster.SpareId));
        cluster.Apply(new CancelMove(cluster.Shard.Id));
    }

    private static void FailMove(RepeatingCluster cluster)
    {
        var shard = cluster.Shard;
        var reason = CodedMessage.FromText(string.Concat(CreateTexts(cluster, 4)));
        cluster.Apply(new StartMoves(
            [new MoveStart(shard.Id, MoveKind.Rebalance, shard.Replicas[1], cluster.SpareId, shard.Epoch, reason)]));
        cluster.Time.Advance(TimeSpan.FromDays(1));
        cluster.Apply(new ReviewMoves([shard.Id]));
        cluster.Time.Advance(TimeSpan.FromDays(1));
        cluster.BeatAll();
    }

    private static void PreferLeader(RepeatingCluster cluster) => cluster.Apply(
        new PreferLeaders([new LeaderPreference(cluster.Shard.Id, cluster.Shard.Epoch, cluster.Shard.Replicas[1])]));

    private static void CompareCounts(RepeatingCluster cluster)
    {
        var shard = cluster.Shard;
        var difference = new CountDifference(shard.Replicas[0], cluster.Round, shard.Replicas[1], cluster.Round + 1);
        cluster.Apply(new RecordComparedCounts([new(shard.Id, shard.Epoch) { Difference = difference }]));
        cluster.Apply(new RecordComparedCounts([new(shard.Id, shard.Epoch)]));
    }

    private static void CallSplitOff(RepeatingCluster cluster)
    {
        ReportEmptyShards(cluster);
        var shardCount = cluster.State.Collections["docs"].Routes.ShardIds.Length;
        cluster.Apply(new SplitCollection("docs", 2 * shardCount, SkipsBackup: true));
        cluster.Apply(new CancelSplit("docs"));
    }

    private static void ReportEmptyShards(RepeatingCluster cluster)
    {
        cluster.Apply(new UpdateSettings([new SettingValue("gateways_fan_out", 1)]));
        var workers = cluster.State.Workers.Values.ToArray();
        var loads = workers.Select(worker =>
            new WorkerLoadUpdate(worker.Id) { ShardLoads = [.. worker.Shards.Select(id => new ShardLoad(id, 0, 0))] });
        cluster.Apply(new RecordSteadyBeats(
            cluster.State.ClockUnixMs, [.. cluster.State.Workers.Keys], [.. workers.Select(_ => 0L)], [.. loads]));
    }

    private static void FailSplit(RepeatingCluster cluster)
    {
        cluster.Apply(new UpdateSettings([new SettingValue("gateways_fan_out", 1)]));
        var shard = cluster.Shard;
        var clean = new ScrubResult(cluster.State.Revision, 10, [], []);
        cluster.Apply(new RecordScrub([new ScrubbedShard(shard.Id, shard.Epoch, shard.Replicas, [], clean)]));
        var reason = CodedMessage.FromText(string.Concat(CreateTexts(cluster, 4)));
        var start = new ReshapeStart(ReshapeKind.Split, [shard.Id], [shard.Epoch], shard.Id, reason);
        cluster.Apply(new StartReshapes([start]) { TakesBackups = true });
        cluster.Apply(new RecordReshapeBackup(cluster.State.NextShardId));
        cluster.Time.Advance(TimeSpan.FromDays(1));
        cluster.Apply(new ReviewReshapes([shard.Id]));
        cluster.BeatAll();
    }

    private static void ReplaceTenant(RepeatingCluster cluster)
    {
        var options =
            new CollectionOptions(Shards: 16, ReplicationFactor: 3, CollectionPlacement.Default, false, false);
        cluster.Apply(new CreateCollection(cluster.Text()[^100..], 4, Distance.Cosine) { Options = options });
        cluster.BeatAll();
        cluster.Apply(new DeleteCollection(cluster.Text()[^100..]));
        cluster.BeatAll();
    }

    private static void ChangeRules(RepeatingCluster cluster)
    {
        var rules = new CollectionPlacement([], [], CreateTexts(cluster, 64));
        cluster.Apply(new SetCollectionPlacement("docs", 3, rules, Forced: true));
        cluster.Apply(new SetDeleteProtection("docs", IsProtected: cluster.Round % 2 == 1));
    }

    // The only worker of a new shard goes down before it has started the shard.
    private static void ReplaceUnledShard(RepeatingCluster cluster)
    {
        var workerId = cluster.AddWorker();
        cluster.Apply(new RecordHeartbeat(workerId, WorkerLoad.None, [], [], [], []));
        var options =
            new CollectionOptions(Shards: 4, ReplicationFactor: 1, CollectionPlacement.Default, false, false);
        cluster.Apply(new CreateCollection("docs", 4, Distance.Cosine) { Options = options });
        cluster.Apply(new ReplaceUnledShards([.. cluster.State.NeverLedShards]));
        cluster.Apply(new MarkWorkersDown([cluster.Silence(workerId)]));
    }

    // An import that is interrupted, and begins again.
    private static void Import(RepeatingCluster cluster)
    {
        ImportedWorker worker = new(1, $"{cluster.Text()}:1", $"{cluster.Text()}:2", SearchOnly: false, Healthy: true);
        var shards = KeyRange.SplitWhole(16).Select((range, i) => new ImportedShard((ulong)i + 1, range, 1, [1], 1));
        var collection = new ImportedCollection("docs", 4, Distance.Dot, 1, [.. shards]);
        cluster.Apply(
            new ImportCluster($"{cluster.Round:x32}", "old:1", Part: 0, Parts: 2, [worker], [], [collection]));
    }

    private static void FailRestore(RepeatingCluster cluster)
    {
        if (cluster.State.IncomingBackup is { } earlier)
        {
            cluster.Apply(new AbandonRestore(earlier.Id, Parts: 1, cluster.Text()));
        }

        var id = cluster.Apply(new BeginRestore(cluster.Text())).Id;
        cluster.Apply(new AddRestorePart(id, 0, [.. new byte[64 * 1024]]));
    }

    // Only a cluster without workers accepts a restore, so the backup has none.
    private static void Restore(RepeatingCluster cluster)
    {
        using var backup = new MemoryStream();
        using (var gzip = new GZipStream(backup, CompressionLevel.Fastest, leaveOpen: true))
        {
            SnapshotCodec.Write(cluster.State, gzip);
        }

        var id = cluster.Apply(new BeginRestore(cluster.Text())).Id;
        cluster.Apply(new AddRestorePart(id, 0, [.. backup.ToArray()]));
        cluster.Apply(new FinishRestore(id, Parts: 1, Convert.ToHexStringLower(SHA256.HashData(backup.ToArray()))));
        cluster.Host.Restore(
            cluster.State with { NextWorkerId = 1, NextShardId = 1, NextRerankerId = 1, Freeze = null });
    }

    private static void FindOldBackup(RepeatingCluster cluster)
    {
        var highestId = 1_000_000 * (ulong)cluster.Round;
        cluster.Time.Advance(TimeSpan.FromHours(1));
        cluster.Apply(
            (Command)Activator.CreateInstance(RecordOldBackup, 1UL, $"{cluster.Text()}:2", highestId, highestId)!);
    }

    private static void FindNewerBackup(RepeatingCluster cluster)
    {
        var nextShardId = cluster.State.NextShardId + (ulong)cluster.Round;
        cluster.Apply((Command)Activator.CreateInstance(RecordNewerBackup, 1UL, 1UL, nextShardId)!);
    }

    private static Type FindInternalCommand(string name) =>
        typeof(Command).Assembly.GetTypes().Single(type => type.Name == name);

    private static ImmutableArray<string> CreateTexts(RepeatingCluster cluster, int count) =>
        [.. Enumerable.Range(0, count).Select(cluster.Text)];

    /// <param name="Play">Applies the commands once, and leaves the cluster ready for the next round.</param>
    /// <param name="Commands">The kinds of commands that the round is for.</param>
    public sealed record Round(Action<RepeatingCluster> Play, params Type[] Commands)
    {
        /// <summary>Whether the cluster must begin without workers and collections.</summary>
        public bool NeedsNewCluster { get; init; }
    }
}
