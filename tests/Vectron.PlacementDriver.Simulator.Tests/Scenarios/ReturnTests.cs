using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Scenarios with workers that announce <c>rejoin</c>.</summary>
[Trait("Category", "Long")]
[Trait("Subject", "Copies")]
public sealed class ReturnTests(ITestOutputHelper output)
{
    private const int Rounds = 20;
    private const int ReplicasOnEachOfSix = 8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    [Fact]
    public void Play_ScalingBetweenThreeAndSixWorkersTwentyTimes_EndsWithEveryCopyComplete()
    {
        var scenario = new Scenario
        {
            About = "Three workers become six, and three again, twenty times.",
            Workers = 3,
            Spare = 3,
            CanRejoin = true,
            Steps =
            [
                new() { At = TimeSpan.Zero, Do = StepKind.UpdateVectors, Value = 20 },
                new() { At = TimeSpan.Zero, Do = StepKind.DeleteVectors, Value = 10 },
                new() { At = TimeSpan.Zero, Do = StepKind.Start, Workers = "spare" },
            ],
            End = new() { Within = TimeSpan.FromHours(12) },
        };
        VirtualScenario run = null!;

        var (report, failures, state) = ScenarioVerdict.Play(scenario, prepare: newRun =>
        {
            run = newRun;
            run.IsOperatorBusy = true;
            ScaleInOnceEven(run, round: 1);
        });

        ScenarioReportFormatter.WriteSummary(report, output.WriteLine);
        failures.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));

        // From the second round on, 24 replicas return as the cluster grows, and 24 as it shrinks.
        report.Tally.Returns.Should().BeGreaterThanOrEqualTo((Rounds - 1) * 6 * ReplicasOnEachOfSix);
        state.Shards.Should().HaveCount(16);
        foreach (var shard in state.Shards.Values)
        {
            var truth = run.GetTruth(shard.Id);
            shard.Replicas.Should().HaveCount(3)
                .And.OnlyContain(id => state.IsCredible(shard, id) && truth.IsRight(id));
            shard.FormerHosts.Select(former => former.WorkerId).Should().OnlyHaveUniqueItems();
        }
    }

    [Fact]
    public void Play_MemberIsToldToReturn_FailsBecauseItErasesANeededCopy()
    {
        var scenario = RandomReturns.UnderFaults(seed: 1, WorkerKind.FullSnapshots);

        var verdict = ScenarioVerdict.Play(
            scenario, prepare: run => run.Cluster.Timeline.Schedule(TimeSpan.FromMinutes(2), () => RaiseNodeIds(run)));

        verdict.Failures.Should().Contain("a worker deleted data that was still needed");
    }

    // Gives the busiest worker its own list again, with a new node id for each shard.
    private static void RaiseNodeIds(VirtualScenario run)
    {
        var worker = run.Cluster.Processes.Select(process => process.Worker)
            .MaxBy(worker => worker.RunningShards.Count())!;
        var nodeId = ((ulong)uint.MaxValue << 32) | worker.Id;
        var list = worker.RunningShards.Select(id => worker.FindAssignment(id)! with { NodeId = nodeId });
        worker.ApplyAssignments([.. list]);
    }

    // The halves of the cluster take turns, so that founders return too.
    private static void ScaleInOnceEven(VirtualScenario run, int round) => When(run, IsEvenOnSix, () =>
    {
        var leaving = int.IsOddInteger(round) ? "4-6" : "1-3";
        run.Play(new() { At = default, Do = StepKind.Drain, Workers = leaving });
        When(run, IsOnThree, () =>
        {
            if (round == Rounds)
            {
                run.IsOperatorBusy = false;
                return;
            }

            run.Play(new() { At = default, Do = StepKind.Undrain, Workers = leaving });
            ScaleInOnceEven(run, round + 1);
        });
    });

    private static bool IsEvenOnSix(PlacementSnapshot state) =>
        state.MovingShards.IsEmpty && CountReplicas(state).Count(count => count == ReplicasOnEachOfSix) == 6;

    private static bool IsOnThree(PlacementSnapshot state) =>
        state.MovingShards.IsEmpty && CountReplicas(state).Count() == 3;

    private static IEnumerable<int> CountReplicas(PlacementSnapshot state) =>
        state.Shards.Values.SelectMany(shard => shard.Replicas).CountBy(id => id).Select(count => count.Value);

    private static void When(VirtualScenario run, Func<PlacementSnapshot, bool> condition, Action action)
    {
        var next = condition(run.Driver.Current) ? action : () => When(run, condition, action);
        run.Cluster.Timeline.Schedule(PollInterval, next);
    }
}
