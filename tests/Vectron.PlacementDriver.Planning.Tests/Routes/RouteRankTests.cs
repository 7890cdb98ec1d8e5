using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>Ranks the replica on worker 1 under every combination of the facts that a rank reads.</summary>
public sealed class RouteRankTests
{
    private static readonly Func<Worker, Worker>[][] WorkerFacts =
    [
        [
            worker => worker,
            worker => worker with { Healthy = false },
            worker => worker with { Healthy = false, DownSinceUnixMs = 1 },
            worker => worker with { Healthy = false, DownSinceUnixMs = 1, RetiredSinceUnixMs = 1 },
            worker => worker with { StoppedShards = [new(1, worker.LastHeartbeatUnixMs)] },
        ],
        [worker => worker, worker => worker with { HungShards = [1] }],
        [worker => worker, worker => worker with { Suspected = true }],
        [worker => worker, worker => worker with { MaintenanceUntilUnixMs = 1 }],
        [worker => worker, worker => worker with { Lags = [new(1, 1, 1_000, 1, 1)] }],
    ];

    private static readonly Func<Shard, Shard>[][] ShardFacts =
    [
        [
            shard => shard,
            shard => shard with { LeaderViews = [1, 2, 2] },
            shard => shard with { LeaderViews = [0, 2, 2] },
            shard => shard with { LeaderViews = [0, 0, 0], Bootstrapped = false },
        ],
        [shard => shard, shard => shard with { Outsiders = [new(1, 1) { IsRemoved = true }] }],
        [
            shard => shard,
            shard => shard with { CopyRecords = [new(1, CopyReason.Doubt, 1)] },
            shard => shard with { CopyRecords = [new(1, CopyReason.Doubt, 1), new(3, CopyReason.Doubt, 1)] },
            shard => shard with { CopyRecords = [new(1, CopyReason.Gap, 1)] },
            shard => shard with { CopyRecords = [new(1, CopyReason.Lacking, 1)] },
            shard => shard with { CopyRecords = [new(1, CopyReason.Lacking, 1, HeldMost: true)] },
        ],
        [
            shard => shard,
            shard => shard with { Scrub = new() { ComparedIds = [1, 2, 3], ComparedRevision = 2 } },
            shard => shard with { Scrub = new() { ComparedIds = [1, 2, 3], Differences = [new(1, 2)] } },
        ],
        [shard => shard, shard => shard with { PoorIndexes = [1] }],
        [
            shard => shard,
            shard => shard with { Move = CreateMove(MovePhase.CatchingUp) with { TargetId = 1 } },
            shard => shard with { Move = CreateMove(MovePhase.RemovalDue) with { SourceId = 1 } },
        ],
    ];

    [Fact]
    public void Of_EveryCombinationOfFacts_HasTheOrderAndTheTiesOfTheReleasedTiers()
    {
        var state = CreateState();
        var workers = Combine(state.Workers[1], WorkerFacts);
        var ranks = (
            from shard in Combine(state.Shards[1], ShardFacts)
            from worker in workers
            let replica = state.GetReplica(shard, worker)
            select (Released: TieredRank.Of(replica), Current: RouteRank.Of(replica)))
            .Distinct().OrderBy(pair => pair.Released).ToArray();

        ranks.Select(pair => pair.Released.Tier).Distinct().Should().Equal(Enum.GetValues<TieredRank.Tier>());
        ranks.Select(pair => pair.Released).Should().OnlyHaveUniqueItems("a tie must stay a tie");
        ranks.Zip(ranks.Skip(1)).Should().OnlyContain(next => next.First.Current.IsBetterThan(next.Second.Current));
        ranks[0].Current.Should().Be(default(RouteRank));
    }

    private static List<T> Combine<T>(T sound, Func<T, T>[][] facts) => facts.Aggregate(
        new List<T> { sound }, (items, choices) => [.. items.SelectMany(_ => choices, (item, apply) => apply(item))]);

    private static PlacementSnapshot CreateState()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.ReportLeaders();
        var workers = cluster.Current.Workers;
        foreach (var worker in workers.Values)
        {
            workers = workers.SetItem(worker.Id, worker with { Capabilities = [WorkerCapability.FullSnapshots] });
        }

        var shard = cluster.Shard(1) with { Replicas = [1, 2, 3], LeaderId = 2, LeaderViews = [2, 2, 2] };
        return cluster.Current with
        {
            Settings = ClusterSettings.Default,
            Workers = workers,
            Shards = cluster.Current.Shards.SetItem(1, shard),
        };
    }

    private static ShardMove CreateMove(MovePhase phase) => new()
    {
        Kind = MoveKind.Rebalance,
        Phase = phase,
        Reason = CodedMessage.Empty,
        StartedUnixMs = 1,
        PhaseSinceUnixMs = 1,
        DeadlineUnixMs = 1,
        UnroutedSinceUnixMs = phase == MovePhase.RemovalDue ? 1 : null,
    };
}
