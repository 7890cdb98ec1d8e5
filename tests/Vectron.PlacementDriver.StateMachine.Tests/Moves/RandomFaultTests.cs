using System.Globalization;
using CsCheck;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>Injects random faults and operator requests. After the faults end, the cluster must recover.</summary>
public sealed class RandomFaultTests
{
    private const int WorkerCount = 8;

    private const int ShortRunCount = 1;

    /// <summary>
    /// The environment variable that sets the number of random runs in the long test. A failing run prints its seed.
    /// </summary>
    private const string RunCountVariable = "VECTRON_FAULT_RUNS";

    private static readonly int LongRunCount = int.Parse(Environment.GetEnvironmentVariable(RunCountVariable) ?? "25", CultureInfo.InvariantCulture);

    private static readonly Gen<(int Kind, ulong Worker, int Steps)> FaultEventGenerator =
        Gen.Select(Gen.Int[0, 9], Gen.ULong[1, WorkerCount], Gen.Int[1, 30]);

    [Fact]
    public void RandomFaults_CauseNoViolationAndEndInFullRedundancy() =>
        RunRandomScenarios(ShortRunCount, () => MoveTestCluster.Create(WorkerCount));

    [Fact]
    [Trait("Category", "Long")]
    public void RandomFaults_InManyRuns_CauseNoViolationAndEndInFullRedundancy() =>
        RunRandomScenarios(LongRunCount, () => MoveTestCluster.Create(WorkerCount));

    [Theory]
    [Trait("Category", "Long")]
    [InlineData]
    [InlineData(2UL, 5UL)]
    public void RandomFaults_WithReturningWorkers_CauseNoViolationAndEndInFullRedundancy(params ulong[] except) =>
        RunRandomScenarios(LongRunCount, () =>
        {
            // In so small a cluster, most moves after this drain are returns.
            var (cluster, workers) = MoveTestCluster.CreateWithRejoin(workerCount: 5, except: except);
            cluster.Apply(new DrainWorker(1));
            workers.RunUntil(() => cluster.Worker(1).Shards.IsEmpty);
            cluster.Apply(new UndrainWorker(1));
            return (cluster, workers);
        });

    private static void RunRandomScenarios(
        int runCount, Func<(TestCluster, SimulatedWorkers)> create) => FaultEventGenerator.Array[1, 12].Seeded().Sample(
        events =>
        {
            var (cluster, workers) = create();
            foreach (var (eventKind, number, steps) in events)
            {
                var worker = 1 + ((number - 1) % (ulong)cluster.Current.Workers.Count);
                InjectEvent(cluster, workers, eventKind, worker);
                for (var step = 0; step < steps; step++)
                {
                    workers.RunFor(5_000);
                    CheckInvariants(cluster, workers);
                }
            }

            workers.FailingToStart.Clear();
            workers.LosingResponses.Clear();
            workers.CutOffFromDriver.Clear();
            workers.DeadWorkers.Clear();
            workers.RunFor(7_200_000);
            workers.Violations.Should().BeEmpty();
            cluster.Current.MovingShards.Should().BeEmpty();
            cluster.Current.MisreplicatedShards.All(id => HasNoEligibleWorker(cluster, id)).Should().BeTrue();
            foreach (var shard in cluster.Current.Shards.Values)
            {
                workers[shard.Id].Members.Should().BeEquivalentTo(shard.Replicas);
            }
        },
        iter: runCount);

    // After many failures and drains, a shard can run out of eligible workers, if its former members cannot return.
    private static bool HasNoEligibleWorker(TestCluster cluster, ulong shardId)
    {
        var context = new PlacementContext(cluster.Current);
        return cluster.Current.Workers.Values.All(worker => DeciderChain.Evaluate(
            new PlacementRequest(context, worker, cluster.Shard(shardId), MoveKind.FillUp)) != Verdict.Yes);
    }

    // Faults are limited so that every shard keeps its majority. At any time, at most one worker is dead or cut off,
    // and at most one worker fails to start shards.
    private static void InjectEvent(TestCluster cluster, SimulatedWorkers workers, int eventKind, ulong worker)
    {
        switch (eventKind)
        {
            case 0 or 1 when workers.DeadWorkers.Count + workers.CutOffFromDriver.Count == 0:
                workers.DeadWorkers.Add(worker);
                break;
            case 2:
                workers.DeadWorkers.Clear();
                break;
            case 3 when workers.DeadWorkers.Count + workers.CutOffFromDriver.Count == 0:
                workers.CutOffFromDriver.Add(worker);
                break;
            case 4:
                workers.CutOffFromDriver.Clear();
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
                cluster.Apply(new DrainWorker(worker));
                break;
            default:
                cluster.Apply(new UndrainWorker(worker));
                break;
        }
    }

    private static void CheckInvariants(TestCluster cluster, SimulatedWorkers workers)
    {
        workers.Violations.Should().BeEmpty();
        foreach (var shard in cluster.Current.Shards.Values)
        {
            shard.Replicas.Length.Should().BeInRange(2, 4);
            (shard.Move?.Phase == MovePhase.Removing || shard.Replicas.Length >= 3 || shard.Move is { RemovesFirst: true } || cluster.Current.MisreplicatedShards.Contains(shard.Id))
                .Should().BeTrue();
            shard.RouteReplicas.Should().NotBeEmpty();
            shard.LeaderViews.Length.Should().BeOneOf(0, shard.MemberCount);
            shard.FormerHosts.Should().OnlyHaveUniqueItems(host => host.WorkerId);
        }
    }
}
