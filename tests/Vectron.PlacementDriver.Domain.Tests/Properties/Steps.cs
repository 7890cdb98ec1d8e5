using CsCheck;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Domain.Tests.Properties;

/// <summary>Generators of random steps.</summary>
internal static class Steps
{
    private static readonly Gen<ulong> AnyWorker = Gen.Frequency((12, Gen.ULong[1, 7]), (1, Gen.ULong[0, 12]), (1, Gen.Const(ulong.MaxValue)));

    private static readonly Gen<ulong> AnyShard = Gen.Frequency((12, Gen.ULong[1, 40]), (1, Gen.Const(0UL)), (1, Gen.Const(ulong.MaxValue)));

    private static readonly Gen<Step> Register = Gen.Select(
        Gen.Int[1, 7], Pick.OneOf("", "a", "b", "c"), Gen.Int[0, 9], (number, zone, kind) =>
            (Step)(_ => TestCluster.Registration(number, zone, kind == 0 ? [WorkerCapability.SearchOnly] : []) with
            {
                DataIncarnation = kind == 9 ? "other disk" : kind % 2 == 0 ? "" : "disk",
            }));

    private static readonly Gen<Step> HonestHeartbeat = Gen.Select(Gen.ULong[1, 7], Gen.Int[0, 3], (id, position) =>
        (Step)(state => HeartbeatOf(state, id, position)));

    private static readonly Gen<Step> LyingHeartbeat = Gen.Select(
        AnyWorker,
        AnyShard.Array[0, 3],
        Gen.Select(AnyShard, AnyWorker).Array[0, 4],
        Gen.Select(AnyShard, AnyWorker.Array[0, 3]).Array[0, 2],
        Gen.Select(AnyShard, Gen.ULong[0, 3]).Array[0, 4],
        (id, running, leaders, memberships, progress) => (Step)(_ => new RecordHeartbeat(
            id,
            WorkerLoad.None,
            [.. running],
            [.. leaders.Select(view => new ShardLeaderReport(view.Item1, view.Item2))],
            [.. memberships.Select(view => new ShardMembershipReport(view.Item1, 3, [.. view.Item2]))],
            [.. progress.Select(view => new ShardProgressReport(view.Item1, 1, view.Item2))])));

    private static readonly Gen<Step> Create = Gen.Select(Pick.OneOf("a", "b", "c", "d", ""), Gen.Int[0, 3], (name, dimension) =>
        (Step)(_ => new CreateCollection(name, dimension, Distance.Dot)));

    private static readonly Gen<Step> Delete = Pick.OneOf("a", "b", "c", "d").Select(name =>
        (Step)(_ => new DeleteCollection(name)));

    private static readonly Gen<Step> Silence = Gen.Long[-5_000, 60_000].Select(aheadMs =>
        (Step)(state => new MarkWorkersUnhealthy(LivenessCheck.FindSilent(state, state.ClockUnixMs + aheadMs, 0))));

    private static readonly Gen<Step> Update = Gen.Select(Gen.Int[0, 4], Gen.Int[1, 6], Gen.Int[1, 30], (shards, factor, maxShards) =>
        (Step)(_ => UpdateSettings.To(new ClusterSettings
        {
            ShardsPerCollection = shards,
            ReplicationFactor = factor,
            MaxShards = maxShards,
            MaxWorkers = 6,
            DownAfterMs = 40_000,
            ForgottenAfterMs = 50_000,
            HistoryKept = 20,
        })));

    private static readonly Gen<Step> Down = Gen.Select(Gen.ULong[1, 7], Gen.Long[-5_000, 60_000], (id, aheadMs) =>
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
            5 => new DeclareDiskLost(id),
            _ => new SetWorkerMaintenance(id, aheadMs < 0 ? 0 : state.ClockUnixMs + aheadMs),
        }));

    private static readonly Gen<Step> RerankerCommand = Gen.Select(Gen.Int[1, 3], Gen.ULong[0, 4], Gen.Int[0, 2], (number, id, variant) =>
        (Step)(state => variant switch
        {
            0 => new RegisterReranker($"reranker-{number}:1", ["gpu"], new WorkerResources(0, 0, 0), new WorkerLocation("", "", "")),
            1 => new RecordRerankerHeartbeat(id, WorkerLoad.None),
            _ => new MarkRerankersSilent(RerankerLivenessCheck.FindSilent(state, state.ClockUnixMs + 10_000, 0)),
        }));

    private static readonly Gen<Step> Unfreeze = Gen.Int[0, 3].Select(kind => (Step)(_ => new LeaveFreeze(Force: kind > 0)));

    private static readonly Gen<Step> Pause = Gen.Select(Gen.Int[0, 5], Gen.Bool, (kind, pause) =>
        (Step)(_ => pause ? new PauseScheduling((SchedulingKind)kind, "why") : new ResumeScheduling((SchedulingKind)kind)));

    private static readonly Gen<Step> Move = Gen.Select(Gen.Int[0, 5], AnyShard, AnyWorker, AnyWorker, (variant, shard, source, target) =>
        (Step)(state => variant switch
        {
            0 or 1 or 2 => new StartMoves(MovePlanner.Plan(state)),
            3 => new StartMoves([new MoveStart(shard, (MoveKind)(source % 6), source, target, state.FindShard(shard)?.Epoch ?? 1, CodedMessage.Empty)]),
            4 => new ReviewMoves([.. state.MovingShards, shard]),
            _ => new ReplaceUnledShards([.. ShardBootstrap.FindReplaceableShards(state), shard]),
        }));

    public static Gen<Step> Any { get; } = Gen.Frequency(
        (4, Register),
        (12, HonestHeartbeat),
        (4, LyingHeartbeat),
        (5, Create),
        (3, Delete),
        (2, Silence),
        (2, Down),
        (1, Forget),
        (2, OperatorCommand),
        (1, RerankerCommand),
        (1, Pause),
        (3, Unfreeze),
        (1, Update));

    /// <summary>Like <see cref="Any"/>, plus planned and invalid moves, move reviews, scrubs and upgrades.</summary>
    public static Gen<Step> AnyWithMoves { get; } = Gen.Frequency((96, Any), (32, Move), (1, Raise), (6, Scrub));

    private static Gen<Step> Scrub => Gen.Select(AnyWorker, AnyShard.Array[1, 4], Gen.Bool, (id, shards, marks) => (Step)(state =>
        state.FeatureLevel < FeatureLevels.MarkedCopies ? HeartbeatOf(state, id, 0)
        : marks ? new MarkCopies(id, [.. shards])
        : new ConfirmCopies(id, state.Revision, [.. state.Shards.Values.Select(shard => new CheckedShard(shard.Id, shard.Epoch))])));

    // Raising the feature level changes the format of the stored state.
    private static Gen<Step> Raise => Gen.Const<Step>(_ => new RaiseFeatureLevel(FeatureLevels.Newest));

    /// <summary>
    /// The heartbeat of a worker that runs all its shards and reports one replica of each shard as the leader.
    /// </summary>
    public static RecordHeartbeat HeartbeatOf(PlacementSnapshot state, ulong id, int leader)
    {
        var shards = state.Workers.GetValueOrDefault(id)?.Shards ?? [];
        var hostedShards = shards.Select(shard => state.Shards[shard]).ToArray();
        return new RecordHeartbeat(
            id,
            WorkerLoad.None,
            [.. shards],
            [.. hostedShards.Select(shard => new ShardLeaderReport(shard.Id, shard.Replicas[leader % shard.Replicas.Length]))],
            [.. hostedShards.Where(shard => shard.Replicas[leader % shard.Replicas.Length] == id).Select(
                shard => new ShardMembershipReport(shard.Id, shard.Epoch, shard.Replicas))],
            [.. hostedShards.Select(shard => new ShardProgressReport(shard.Id, 1, shard.Epoch))]);
    }
}
