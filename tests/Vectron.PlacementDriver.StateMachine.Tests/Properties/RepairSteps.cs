using CsCheck;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>Generators of log entries that damage copies and repair them.</summary>
/// <remarks>A repair needs a healthy cluster, which random steps alone hardly ever build.</remarks>
internal static class RepairSteps
{
    private const int WorkerCount = 5;

    private static readonly Step[] Heartbeats =
        ForEachWorker(number => state => Steps.BuildHeartbeat(state, (ulong)number, leaderIndex: 0));

    private static readonly Gen<Step> Scrub = Gen.Select(
        Gen.Int[0, 1], Gen.Int[0, 2], Gen.Int[0, 9], (shardIndex, position, variant) =>
            OnShard(shardIndex, (state, shard) => BuildScrub(state, shard, position, variant)));

    private static readonly Gen<Step> Request = Gen.Select(
        Gen.Int[0, 1], Gen.Int[0, 3], Gen.Bool, (shardIndex, position, acceptsLoss) => OnShard(shardIndex, (_, shard) =>
            new RequestRepairs([new(shard.Id, ChooseCopy(shard, position), shard.Epoch, acceptsLoss)])));

    private static readonly Gen<Step> UnplannedStart = Gen.Select(
        Gen.Int[0, 1], Gen.Int[0, 3], Gen.ULong[0, WorkerCount], (shardIndex, position, targetId) =>
            OnShard(shardIndex, (_, shard) => BuildStart(shard, ChooseCopy(shard, position), targetId)));

    private static readonly Gen<Step> Cancel =
        Gen.Int[0, 1].Select(shardIndex => OnShard(shardIndex, (_, shard) => new CancelMove(shard.Id)));

    private static readonly Gen<Step> Pause = Gen.Int[0, 2].Select(variant => (Step)(_ => variant == 0
        ? new PauseScheduling(SchedulingKind.CopyRepair, "why")
        : new ResumeScheduling(SchedulingKind.CopyRepair)));

    /// <summary>The entries that build a healthy cluster with two shards, at the newest feature level.</summary>
    public static Step[][] SetUp { get; } =
    [
        [_ => new RaiseFeatureLevel(FeatureLevels.Newest)],
        [_ => UpdateSettings.ForAll(new ClusterSettings { ShardsPerCollection = 2, RouteGraceMs = 2_000 })],
        ForEachWorker(number => _ => TestCluster.Registration(number, "", WorkerCapability.FullSnapshots)),
        Heartbeats,
        [_ => new CreateCollection("a", 4, Distance.Cosine)],
        Heartbeats,
        Heartbeats,
    ];

    /// <summary>The steps of one entry.</summary>
    public static Gen<Step[]> AnyEntry { get; } = Gen.Frequency(
        (16, Gen.Const(Heartbeats)),
        (6, Gen.Const<Step[]>([state => new StartMoves(MovePlanner.Plan(state))])),
        (1, Gen.Const<Step[]>([state => new ReviewMoves([.. state.MovingShards])])),
        (10, Gen.Frequency((8, Scrub), (6, Request), (2, UnplannedStart), (1, Cancel), (1, Pause)).Array[1]),
        (3, Steps.AnyWithMoves.Array[1]));

    private static Step[] ForEachWorker(Func<int, Step> create) => [.. Enumerable.Range(1, WorkerCount).Select(create)];

    private static Step OnShard(int index, Func<PlacementSnapshot, Shard, Command> build) => state =>
        state.Shards.Values.ElementAtOrDefault(index) is { } shard ? build(state, shard) : new AdvanceClock();

    // Mostly the marked copy, because a repair of any other is refused.
    private static ulong ChooseCopy(Shard shard, int position) =>
        position > 0 && shard.FindMarkedReplica() is not 0 and var id ? id : shard.Replicas[^1];

    private static StartMoves BuildStart(Shard shard, ulong sourceId, ulong targetId) =>
        new([new MoveStart(shard.Id, MoveKind.CopyRepair, sourceId, targetId, shard.Epoch, CodedMessage.Empty)]);

    private static RecordScrub BuildScrub(PlacementSnapshot state, Shard shard, int position, int variant)
    {
        var (id, otherId) = (GetReplicaId(position), GetReplicaId(position + 1));
        var lacking = new CopyFinding(id, CopyVerdict.Lacking, HeldPercent: 95);
        CopyFinding[] findings = variant switch
        {
            < 4 => [lacking with { OnlyLacks = true }],
            4 => [lacking],
            5 => [lacking with { Verdict = CopyVerdict.Stale }],
            6 => [lacking with { Verdict = CopyVerdict.None }],
            _ => [],
        };
        CopyDifference[] differences = variant is 0 or 7 && id != otherId ? [new(id, otherId)] : [];
        var result = new ScrubResult(state.Revision, AppliedIndex: 1, [.. findings], [.. differences]);
        return new RecordScrub([new ScrubbedShard(shard.Id, shard.Epoch, shard.Replicas, [], result)]);

        ulong GetReplicaId(int index) => shard.Replicas[index % shard.Replicas.Length];
    }
}
