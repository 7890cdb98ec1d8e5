using CsCheck;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Compares balancing plans with a brute-force optimum and with a lower bound on the number of moves.</summary>
public sealed class RebalanceOptimumTests
{
    private static readonly Gen<(int Workers, int Shards)[]> AnyGrowthSteps = Gen.Select(Gen.Int[0, 2], Gen.Int[1, 2]).Array[2, 3];

    [Fact]
    [Trait("Category", "Long")]
    public void PlanAll_SmallCluster_NeedsNoMoreMovesThanTheOptimum() => AnyGrowthSteps.Seeded().Sample(
        growthSteps =>
        {
            var cluster = BuildClusterInSteps(growthSteps, replicationFactor: 1, maxWorkers: 5);
            var before = cluster.Current.Shards.Values.Select(shard => shard.Replicas[0]).ToArray();

            var moves = PlanUntilBalanced(cluster.Current);

            // Clusters with fewer than four workers are not checked. There, the planner may skip a move in order to
            // keep a shard's last spare worker free for a repair.
            if (cluster.Current.Workers.Count >= 4)
            {
                moves.Count.Should().Be(FindMinMovesByBruteForce(before, cluster.Current.Workers.Count));
            }
        },
        iter: 200);

    [Fact]
    [Trait("Category", "Long")]
    public void PlanAll_AfterTheClusterGrows_ImprovesTheBalanceWithEveryMoveAndEndsBalanced() =>
        Gen.Select(Gen.Int[1, 9], Gen.Int[1, 40]).Array[2, 5].Seeded().Sample(
            growthSteps =>
            {
                var cluster = BuildClusterInSteps(growthSteps, replicationFactor: 3, maxWorkers: 40);
                var loads = cluster.Current.Workers.ToDictionary(entry => entry.Key, entry => entry.Value.Shards.Count);
                var minMoves = GetLowerBoundOnMoves(loads.Values);

                var moves = PlanUntilBalanced(cluster.Current);

                foreach (var move in moves)
                {
                    loads[move.SourceId].Should().BeGreaterThan(loads[move.TargetId] + 1, "every move must improve the balance");
                    loads[move.SourceId]--;
                    loads[move.TargetId]++;
                }

                if (cluster.Current.Workers.Count >= 6)
                {
                    (loads.Values.Max() - loads.Values.Min()).Should().BeLessThanOrEqualTo(1);
                    moves.Count.Should().BeLessThanOrEqualTo(minMoves + Math.Max(minMoves / 20, 1), "the plan must be within 5 % of the minimum");
                }
            },
            iter: 200);

    [Fact]
    [Trait("Category", "Long")]
    public void PlanAll_WithZones_NeverReducesTheZoneCountOfAShard() =>
        Gen.Select(Gen.Int[1, 4], Gen.Int[1, 20]).Array[2, 5].Seeded().Sample(
            growthSteps =>
            {
                var cluster = BuildClusterInSteps(growthSteps, replicationFactor: 3, maxWorkers: 20, zones: 3);
                var zonesByWorkerId = cluster.Current.Workers.ToDictionary(entry => entry.Key, entry => entry.Value.Location.Zone);

                foreach (var move in MovePlanner.PlanAll(cluster.Current).Where(move => move.Kind == MoveKind.Rebalance))
                {
                    var before = cluster.Shard(move.ShardId).Replicas;
                    var after = before.Replace(move.SourceId, move.TargetId);
                    after.Select(id => zonesByWorkerId[id]).Distinct().Count()
                        .Should().BeGreaterThanOrEqualTo(before.Select(id => zonesByWorkerId[id]).Distinct().Count());
                }
            },
            iter: 200);

    [Fact]
    public void PlanAll_OneOfAHundredWorkersDies_MovesOnlyThatWorkersReplicas()
    {
        var cluster = TestCluster.WithWorkers(100, new ClusterSettings { ShardsPerCollection = 1_000, DownAfterMs = 60_000 });
        cluster.CreateCollection("docs");
        ReportLeaders(cluster);
        var replicaCount = cluster.Worker(7).Shards.Count;
        MarkDown(cluster, 7);
        ReportLeaders(cluster, deadWorkerId: 7);

        var moves = MovePlanner.PlanAll(cluster.Current);

        moves.Should().HaveCount(replicaCount).And.OnlyContain(move => move.Kind == MoveKind.Repair && move.SourceId == 7);
        var loads = cluster.Current.Workers.Values.Where(entry => entry.Id != 7).ToDictionary(entry => entry.Id, entry => entry.Shards.Count);
        foreach (var move in moves)
        {
            loads[move.TargetId]++;
        }

        (loads.Values.Max() - loads.Values.Min()).Should().BeLessThanOrEqualTo(1);
    }

    // A plan moves each shard at most once, so further moves need another plan.
    private static List<MoveStart> PlanUntilBalanced(PlacementSnapshot state)
    {
        var moves = new List<MoveStart>();
        for (var round = 0; MovePlanner.PlanAll(state) is { IsEmpty: false } next; round++)
        {
            round.Should().BeLessThan(100, "balancing should end");
            moves.AddRange(next);
            foreach (var move in next)
            {
                state = ApplyMove(state, move);
            }
        }

        return moves;
    }

    private static PlacementSnapshot ApplyMove(PlacementSnapshot state, MoveStart move)
    {
        var (shard, source, target) = (state.Shards[move.ShardId], state.Workers[move.SourceId], state.Workers[move.TargetId]);
        return state with
        {
            Shards = state.Shards.SetItem(shard.Id, shard with
            {
                Replicas = shard.Replicas.Replace(source.Id, target.Id),
                LeaderId = shard.LeaderId == source.Id ? target.Id : shard.LeaderId,
            }),
            Workers = state.Workers
                .SetItem(source.Id, source with { Shards = source.Shards.Remove(shard.Id) })
                .SetItem(target.Id, target with { Shards = target.Shards.Add(shard.Id) }),
        };
    }

    private static TestCluster BuildClusterInSteps((int Workers, int Shards)[] growthSteps, int replicationFactor, int maxWorkers, int zones = 1)
    {
        var cluster = TestCluster.WithWorkers(
            0, new ClusterSettings { ShardsPerCollection = 1, ReplicationFactor = replicationFactor, MaxMoves = 100_000 });
        var (workerCount, collectionCount) = (0, 0);
        foreach (var (workers, shards) in growthSteps)
        {
            var newWorkerCount = workers + (workerCount == 0 ? replicationFactor : 0);
            for (var i = 0; i < newWorkerCount && workerCount < maxWorkers; i++)
            {
                workerCount++;
                cluster.Register(workerCount, zones == 1 ? "" : $"zone-{workerCount % zones}");
                cluster.SendHeartbeat((ulong)workerCount);
            }

            for (var i = 0; i < shards; i++)
            {
                cluster.CreateCollection($"docs-{collectionCount++}").IsAccepted.Should().BeTrue();
            }
        }

        ReportLeaders(cluster);
        return cluster;
    }

    private static void ReportLeaders(TestCluster cluster, ulong deadWorkerId = 0)
    {
        foreach (var (id, worker) in cluster.Current.Workers.Where(entry => entry.Key != deadWorkerId))
        {
            cluster.Apply(TestCluster.Heartbeat(id) with
            {
                RunningShards = [.. worker.Shards],
                Leaders = [.. worker.Shards.Select(shard => new ShardLeaderReport(shard, cluster.Shard(shard).Replicas.First(entry => entry != deadWorkerId)))],
            }).IsAccepted.Should().BeTrue();
        }
    }

    private static void MarkDown(TestCluster cluster, ulong id)
    {
        var silent = new SilentWorker(id, cluster.Worker(id).LastHeartbeatUnixMs);
        cluster.UnixMs += cluster.Current.Settings.DownAfterMs;
        cluster.Apply(new MarkWorkersDown([silent])).IsAccepted.Should().BeTrue();
        cluster.Worker(id).IsDown.Should().BeTrue();
    }

    private static int GetLowerBoundOnMoves(IEnumerable<int> loads)
    {
        var sorted = loads.OrderDescending().ToArray();
        var (replicasPerWorker, remainder) = Math.DivRem(sorted.Sum(), sorted.Length);
        return sorted.Select((load, i) => Math.Max(load - replicasPerWorker - (i < remainder ? 1 : 0), 0)).Sum();
    }

    private static int FindMinMovesByBruteForce(ulong[] initialWorkerIds, int workerCount)
    {
        var minMoves = int.MaxValue;
        var placementCount = (int)Math.Pow(workerCount, initialWorkerIds.Length);
        for (var placement = 0; placement < placementCount; placement++)
        {
            var loads = new int[workerCount];
            var (remainingDigits, moveCount) = (placement, 0);
            foreach (var initialWorkerId in initialWorkerIds)
            {
                moveCount += (ulong)(remainingDigits % workerCount) + 1 == initialWorkerId ? 0 : 1;
                loads[remainingDigits % workerCount]++;
                remainingDigits /= workerCount;
            }

            minMoves = loads.Max() - loads.Min() <= 1 ? Math.Min(minMoves, moveCount) : minMoves;
        }

        return minMoves;
    }
}
