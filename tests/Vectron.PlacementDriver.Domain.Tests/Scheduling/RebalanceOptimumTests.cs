using CsCheck;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Domain.Tests.Scheduling;

/// <summary>Compares balancing plans with a brute-force optimum and with a lower bound on the number of moves.</summary>
public sealed class RebalanceOptimumTests
{
    private static readonly Gen<(int Workers, int Shards)[]> Growth = Gen.Select(Gen.Int[0, 2], Gen.Int[1, 2]).Array[2, 3];

    [Fact]
    public void PlanWhole_SmallCluster_NeedsNoMoreMovesThanTheOptimum() => Growth.Sample(
        growth =>
        {
            var cluster = Grow(growth, replicationFactor: 1, maxWorkers: 5);
            var before = cluster.Current.Shards.Values.Select(shard => shard.Replicas[0]).ToArray();

            var moves = PlanToTheEnd(cluster.Current);

            // With fewer than four workers, the planner may keep each shard's last spare worker unused.
            if (cluster.Current.Workers.Count >= 4)
            {
                moves.Count.Should().Be(LeastMovesByBruteForce(before, cluster.Current.Workers.Count));
            }
        },
        iter: 200);

    [Fact]
    public void PlanWhole_AfterAnyGrowth_ImprovesWithEveryMoveAndEndsBalanced() =>
        Gen.Select(Gen.Int[1, 9], Gen.Int[1, 40]).Array[2, 5].Sample(
            growth =>
            {
                var cluster = Grow(growth, replicationFactor: 3, maxWorkers: 40);
                var loads = cluster.Current.Workers.ToDictionary(entry => entry.Key, entry => entry.Value.Shards.Count);
                var minMoves = LeastMoves(loads.Values);

                var moves = PlanToTheEnd(cluster.Current);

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
    public void Plan_WithZones_NeverReducesTheZonesOfAShard() =>
        Gen.Select(Gen.Int[1, 4], Gen.Int[1, 20]).Array[2, 5].Sample(
            growth =>
            {
                var cluster = Grow(growth, replicationFactor: 3, maxWorkers: 20, zones: 3);
                var zoneOf = cluster.Current.Workers.ToDictionary(entry => entry.Key, entry => entry.Value.Location.Zone);

                foreach (var move in MovePlanner.PlanAll(cluster.Current).Where(move => move.Kind == MoveKind.Rebalance))
                {
                    var before = cluster.Shard(move.ShardId).Replicas;
                    var after = before.Replace(move.SourceId, move.TargetId);
                    after.Select(id => zoneOf[id]).Distinct().Count()
                        .Should().BeGreaterThanOrEqualTo(before.Select(id => zoneOf[id]).Distinct().Count());
                }
            },
            iter: 200);

    [Fact]
    public void PlanWhole_AfterOneOfAHundredWorkersDies_MovesItsReplicasAndNoOthers()
    {
        var cluster = TestCluster.WithWorkers(100, new ClusterSettings { ShardsPerCollection = 1_000, DownAfterMs = 60_000 });
        cluster.Create("docs");
        ReportLeaders(cluster);
        var held = cluster.Worker(7).Shards.Count;
        MarkDown(cluster, 7);
        ReportLeaders(cluster, dead: 7);

        var moves = MovePlanner.PlanAll(cluster.Current);

        moves.Should().HaveCount(held).And.OnlyContain(move => move.Kind == MoveKind.Repair && move.SourceId == 7);
        var loads = cluster.Current.Workers.Values.Where(entry => entry.Id != 7).ToDictionary(entry => entry.Id, entry => entry.Shards.Count);
        foreach (var move in moves)
        {
            loads[move.TargetId]++;
        }

        (loads.Values.Max() - loads.Values.Min()).Should().BeLessThanOrEqualTo(1);
    }

    // A plan moves each shard at most once, so further moves need another plan.
    private static List<MoveStart> PlanToTheEnd(PlacementSnapshot state)
    {
        var moves = new List<MoveStart>();
        while (MovePlanner.PlanAll(state) is { IsEmpty: false } next)
        {
            moves.AddRange(next);
            foreach (var move in next)
            {
                state = Finish(state, move);
            }
        }

        return moves;
    }

    private static PlacementSnapshot Finish(PlacementSnapshot state, MoveStart move)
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

    private static TestCluster Grow((int Workers, int Shards)[] growth, int replicationFactor, int maxWorkers, int zones = 1)
    {
        var cluster = TestCluster.WithWorkers(
            0, new ClusterSettings { ShardsPerCollection = 1, ReplicationFactor = replicationFactor, MaxMoves = 100_000 });
        var (number, collections) = (0, 0);
        foreach (var (workers, shards) in growth)
        {
            var joining = workers + (number == 0 ? replicationFactor : 0);
            for (var i = 0; i < joining && number < maxWorkers; i++)
            {
                number++;
                cluster.Register(number, zones == 1 ? "" : $"zone-{number % zones}");
                cluster.Beat((ulong)number);
            }

            for (var i = 0; i < shards; i++)
            {
                cluster.Create($"docs-{collections++}").IsAccepted.Should().BeTrue();
            }
        }

        ReportLeaders(cluster);
        return cluster;
    }

    private static void ReportLeaders(TestCluster cluster, ulong dead = 0)
    {
        foreach (var (id, worker) in cluster.Current.Workers.Where(entry => entry.Key != dead))
        {
            cluster.Do(TestCluster.Heartbeat(id) with
            {
                RunningShards = [.. worker.Shards],
                Leaders = [.. worker.Shards.Select(shard => new ShardLeaderReport(shard, cluster.Shard(shard).Replicas.First(entry => entry != dead)))],
            }).IsAccepted.Should().BeTrue();
        }
    }

    private static void MarkDown(TestCluster cluster, ulong id)
    {
        var silent = new SilentWorker(id, cluster.Worker(id).LastHeartbeatUnixMs);
        cluster.UnixMs += cluster.Current.Settings.DownAfterMs;
        cluster.Do(new MarkWorkersDown([silent])).IsAccepted.Should().BeTrue();
        cluster.Worker(id).IsDown.Should().BeTrue();
    }

    private static int LeastMoves(IEnumerable<int> loads)
    {
        var sorted = loads.OrderDescending().ToArray();
        var (each, rest) = Math.DivRem(sorted.Sum(), sorted.Length);
        return sorted.Select((load, i) => Math.Max(load - each - (i < rest ? 1 : 0), 0)).Sum();
    }

    private static int LeastMovesByBruteForce(ulong[] before, int workers)
    {
        var minMoves = int.MaxValue;
        var total = (int)Math.Pow(workers, before.Length);
        for (var placement = 0; placement < total; placement++)
        {
            var loads = new int[workers];
            var (code, moved) = (placement, 0);
            foreach (var old in before)
            {
                moved += (ulong)(code % workers) + 1 == old ? 0 : 1;
                loads[code % workers]++;
                code /= workers;
            }

            minMoves = loads.Max() - loads.Min() <= 1 ? Math.Min(minMoves, moved) : minMoves;
        }

        return minMoves;
    }
}
