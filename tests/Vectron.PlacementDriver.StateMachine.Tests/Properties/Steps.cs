using CsCheck;
using Vectron.PlacementDriver.Planning.Rerankers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>Generators of random steps.</summary>
internal static class Steps
{
    private static readonly Gen<ulong> AnyWorker = Gen.Frequency((12, Gen.ULong[1, 7]), (1, Gen.ULong[0, 12]), (1, Gen.Const(ulong.MaxValue)));

    private static readonly Gen<ulong> AnyShard = Gen.Frequency((12, Gen.ULong[1, 40]), (1, Gen.Const(0UL)), (1, Gen.Const(ulong.MaxValue)));

    private static readonly Gen<Step> Register = Gen.Select(
        Gen.Int[1, 7], Pick.OneOf("", "a", "b", "c"), Gen.Int[0, 9], (number, zone, variant) =>
            (Step)(_ => TestCluster.Registration(number, zone, variant == 0 ? [WorkerCapability.SearchOnly] : []) with
            {
                DataIncarnation = variant == 9 ? "other disk" : variant % 2 == 0 ? "" : "disk",
            }));

    private static readonly Gen<Step> AccurateHeartbeat = Gen.Select(Gen.ULong[1, 7], Gen.Int[0, 3], (id, leaderIndex) =>
        (Step)(state => BuildHeartbeat(state, id, leaderIndex)));

    private static readonly Gen<Step> ArbitraryHeartbeat = Gen.Select(
        AnyWorker,
        AnyShard.Array[0, 3],
        Gen.Select(AnyShard, AnyWorker).Array[0, 4],
        Gen.Select(AnyShard, AnyWorker.Array[0, 3]).Array[0, 2],
        Gen.Select(AnyShard, Gen.ULong[0, 3]).Array[0, 4],
        (id, running, leaders, memberships, progress) => (Step)(_ => new RecordHeartbeat(
            id,
            WorkerLoad.None,
            [.. running],
            [.. leaders.Select(report => new ShardLeaderReport(report.Item1, report.Item2))],
            [.. memberships.Select(report => new ShardMembershipReport(report.Item1, 3, [.. report.Item2]))],
            [.. progress.Select(report => new ShardProgressReport(report.Item1, 1, report.Item2))])));

    private static readonly Gen<Step> CollectionCreation = Gen.Select(Pick.OneOf("a", "b", "c", "d", ""), Gen.Int[0, 3], (name, dimension) =>
        (Step)(_ => new CreateCollection(name, dimension, Distance.Cosine)));

    private static readonly Gen<Step> CollectionDeletion = Pick.OneOf("a", "b", "c", "d").Select(name =>
        (Step)(_ => new DeleteCollection(name)));

    private static readonly Gen<Step> MarkUnhealthy = Gen.Long[-5_000, 60_000].Select(aheadMs =>
        (Step)(state => new MarkWorkersUnhealthy(LivenessCheck.FindSilent(state, state.ClockUnixMs + aheadMs, 0))));

    private static readonly Gen<Step> SettingsUpdate = Gen.Select(Gen.Int[0, 4], Gen.Int[1, 6], Gen.Int[1, 30], (shards, replicationFactor, maxShards) =>
        (Step)(_ => UpdateSettings.ForAll(new ClusterSettings
        {
            ShardsPerCollection = shards,
            ReplicationFactor = replicationFactor,
            MaxShards = maxShards,
            MaxWorkers = 6,
            DownAfterMs = 40_000,
            ForgottenAfterMs = 50_000,
            HistoryKept = 20,
        })));

    private static readonly Gen<Step> MarkDown = Gen.Select(Gen.ULong[1, 7], Gen.Long[-5_000, 60_000], (id, aheadMs) =>
        (Step)(state => new MarkWorkersDown(state.Workers.TryGetValue(id, out var worker)
            ? [new SilentWorker(id, worker.LastHeartbeatUnixMs)]
            : LivenessCheck.FindDown(state, state.ClockUnixMs + aheadMs, 0))));

    private static readonly Gen<Step> Forget = Gen.Const(
        (Step)(state => new ForgetWorkers(LivenessCheck.FindForgettable(state, state.ClockUnixMs, 0))));

    private static readonly Gen<Step> OperatorCommand = Gen.Select(AnyWorker, Gen.Int[0, 7], Gen.Long[-1, 30_000], (id, variant, aheadMs) =>
        (Step)(state => variant switch
        {
            0 or 1 => new DrainWorker(id),
            2 => new UndrainWorker(id),
            3 or 4 => new RemoveWorker(id),
            5 when aheadMs % 2 == 0 => new DeclareDiskLost(id),
            5 => new DeclareDiskLost(id).ForcedAt(state.FeatureLevel),
            _ => new SetWorkerMaintenance(id, aheadMs < 0 ? 0 : state.ClockUnixMs + aheadMs),
        }));

    private static readonly Gen<Step> RerankerCommand = Gen.Select(Gen.Int[1, 3], Gen.ULong[0, 4], Gen.Int[0, 2], (number, id, variant) =>
        (Step)(state => variant switch
        {
            0 => new RegisterReranker($"reranker-{number}:1", ["gpu"], new WorkerResources(0, 0, 0), new WorkerLocation("", "", "")),
            1 => new RecordRerankerHeartbeat(id, WorkerLoad.None),
            _ => new MarkRerankersSilent(RerankerLivenessCheck.FindSilent(state, state.ClockUnixMs + 10_000, 0)),
        }));

    private static readonly Gen<Step> Unfreeze = Gen.Int[0, 3].Select(variant => (Step)(_ => new LeaveFreeze(Force: variant > 0)));

    private static readonly Gen<Step> Pause = Gen.Select(Gen.Int[0, 5], Gen.Bool, (kind, shouldPause) =>
        (Step)(_ => shouldPause ? new PauseScheduling((SchedulingKind)kind, "why") : new ResumeScheduling((SchedulingKind)kind)));

    private static readonly Gen<Step> MoveCommand = Gen.Select(Gen.Int[0, 5], AnyShard, AnyWorker, AnyWorker, (variant, shard, source, target) =>
        (Step)(state => variant switch
        {
            0 or 1 or 2 => new StartMoves(MovePlanner.Plan(state)),
            3 => new StartMoves([new MoveStart(shard, (MoveKind)(source % 6), source, target, state.FindShard(shard)?.Epoch ?? 1, CodedMessage.Empty)]),
            4 => new ReviewMoves([.. state.MovingShards, shard]),
            _ => new ReplaceUnledShards([.. ShardBootstrap.FindReplaceableShards(state), shard]),
        }));

    public static Gen<Step> Any { get; } = Gen.Frequency(
        (4, Register),
        (12, AccurateHeartbeat),
        (4, ArbitraryHeartbeat),
        (5, CollectionCreation),
        (3, CollectionDeletion),
        (2, MarkUnhealthy),
        (2, MarkDown),
        (1, Forget),
        (2, OperatorCommand),
        (1, RerankerCommand),
        (1, Pause),
        (3, Unfreeze),
        (1, SettingsUpdate));

    /// <summary>Like <see cref="Any"/>, plus planned and invalid moves, move reviews, scrubs and upgrades.</summary>
    public static Gen<Step> AnyWithMoves { get; } = Gen.Frequency((96, Any), (32, MoveCommand), (1, UpgradeFeatureLevel), (6, Scrub));

    private static Gen<Step> Scrub => Gen.Select(AnyWorker, AnyShard.Array[1, 4], Gen.Bool, (id, shards, shouldMark) => (Step)(state =>
        state.FeatureLevel < Level3.MarkedCopies ? BuildHeartbeat(state, id, 0)
        : state.FeatureLevel >= Level4.ScrubRecords && shards.Length == 1 ? new RecordScrub([new ScrubbedShard(shards[0], 1, [id], shouldMark ? [id] : [])])
        : shouldMark ? new MarkCopies(id, [.. shards])
        : new ConfirmCopies(id, state.Revision, [.. state.Shards.Values.Select(shard => new CheckedShard(shard.Id, shard.Epoch))])));

    // Raising the feature level changes the format of the stored state.
    private static Gen<Step> UpgradeFeatureLevel => Gen.Const<Step>(_ => new RaiseFeatureLevel(FeatureLevels.Newest));

    /// <summary>
    /// The heartbeat of a worker that runs all its shards and reports one replica of each shard as the leader.
    /// </summary>
    public static RecordHeartbeat BuildHeartbeat(PlacementSnapshot state, ulong id, int leaderIndex)
    {
        var shards = state.Workers.GetValueOrDefault(id)?.Shards ?? [];
        var hostedShards = shards.Select(shard => state.Shards[shard]).ToArray();
        return new RecordHeartbeat(
            id,
            WorkerLoad.None,
            [.. shards],
            [.. hostedShards.Select(shard => new ShardLeaderReport(shard.Id, shard.Replicas[leaderIndex % shard.Replicas.Length]))],
            [.. hostedShards.Where(shard => shard.Replicas[leaderIndex % shard.Replicas.Length] == id).Select(
                shard => new ShardMembershipReport(shard.Id, shard.Epoch, shard.Replicas))],
            [.. hostedShards.Select(shard => new ShardProgressReport(shard.Id, 1, shard.Epoch))]);
    }
}
