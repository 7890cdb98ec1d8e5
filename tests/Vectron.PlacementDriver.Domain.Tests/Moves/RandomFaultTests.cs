using System.Globalization;
using CsCheck;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>Injects random faults and operator requests. After the faults end, the cluster must recover.</summary>
public sealed class RandomFaultTests
{
    private const int Workers = 8;

    private const int ShortRuns = 4;

    /// <summary>The variable that sets the number of random runs in the long test. A failing run prints its seed.</summary>
    private const string RunsVariable = "VECTRON_FAULT_RUNS";

    private static readonly int Runs = int.Parse(Environment.GetEnvironmentVariable(RunsVariable) ?? "25", CultureInfo.InvariantCulture);

    private static readonly Gen<(int Kind, ulong Worker, int Steps)> FaultEvent =
        Gen.Select(Gen.Int[0, 9], Gen.ULong[1, Workers], Gen.Int[1, 30]);

    [Fact]
    public void RandomFaults_CauseNoViolationAndEndInFullRedundancy() => Play(ShortRuns);

    [Fact]
    [Trait("Category", "Long")]
    public void RandomFaults_InManyRuns_CauseNoViolationAndEndInFullRedundancy() => Play(Runs);

    private static void Play(int runs) => FaultEvent.Array[1, 12].Sample(
        events =>
        {
            var (cluster, workers) = MovingCluster.Create(Workers);
            foreach (var (kind, worker, steps) in events)
            {
                Inject(cluster, workers, kind, worker);
                for (var step = 0; step < steps; step++)
                {
                    workers.Run(5_000);
                    CheckInvariants(cluster, workers);
                }
            }

            workers.FailingToStart.Clear();
            workers.LosingResponses.Clear();
            workers.CutOff.Clear();
            workers.Dead.Clear();
            workers.Run(7_200_000);
            workers.Violations.Should().BeEmpty();
            cluster.Current.MovingShards.Should().BeEmpty();
            cluster.Current.MisreplicatedShards.All(id => HasNoCandidate(cluster, id)).Should().BeTrue();
            foreach (var shard in cluster.Current.Shards.Values)
            {
                workers[shard.Id].Members.Should().BeEquivalentTo(shard.Replicas);
            }
        },
        iter: runs);

    // Many failures and drains may use up all candidates, because a group never readmits a former member.
    private static bool HasNoCandidate(TestCluster cluster, ulong shardId)
    {
        var context = new PlacementContext(cluster.Current);
        return cluster.Current.Workers.Values.All(worker => DeciderChain.Evaluate(
            new PlacementQuestion(context, worker, cluster.Shard(shardId), MoveKind.FillUp)) != Verdict.Yes);
    }

    // At most one worker is dead or cut off and at most one fails to start shards, so every shard keeps its majority.
    private static void Inject(TestCluster cluster, HonestWorkers workers, int kind, ulong worker)
    {
        switch (kind)
        {
            case 0 or 1 when workers.Dead.Count + workers.CutOff.Count == 0:
                workers.Dead.Add(worker);
                break;
            case 2:
                workers.Dead.Clear();
                break;
            case 3 when workers.Dead.Count + workers.CutOff.Count == 0:
                workers.CutOff.Add(worker);
                break;
            case 4:
                workers.CutOff.Clear();
                break;
            case 5 when workers.FailingToStart.Count == 0:
                workers.FailingToStart.Add(worker);
                break;
            case 6:
                workers.FailingToStart.Clear();
                workers.LosingResponses.Clear();
                break;
            case 7 when workers.LosingResponses.Count == 0:
                workers.LosingResponses.Add(worker);
                break;
            case 8:
                cluster.Do(new DrainWorker(worker));
                break;
            default:
                cluster.Do(new UndrainWorker(worker));
                break;
        }
    }

    private static void CheckInvariants(TestCluster cluster, HonestWorkers workers)
    {
        workers.Violations.Should().BeEmpty();
        foreach (var shard in cluster.Current.Shards.Values)
        {
            shard.Replicas.Length.Should().BeInRange(2, 4);
            (shard.Move?.Phase == MovePhase.Removing || shard.Replicas.Length >= 3 || shard.Move is { RemovesFirst: true } || cluster.Current.MisreplicatedShards.Contains(shard.Id))
                .Should().BeTrue();
            shard.RouteReplicas.Should().NotBeEmpty();
            shard.LeaderViews.Length.Should().BeOneOf(0, shard.MemberCount);
        }
    }
}
