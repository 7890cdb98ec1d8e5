using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// Plays a scenario on a timeline. It starts the workers, creates the initial collections, plays the steps once
/// everything is ready, and waits for the required final state. The caller runs the timeline, in real or virtual time.
/// </summary>
/// <remarks>
/// <c>ScenarioRun.Startup.cs</c> leads from <see cref="Begin"/> to <see cref="PlaySteps"/>. This file continues from
/// there, until it calls <see cref="Finish"/> in <c>ScenarioRun.Report.cs</c>.
/// </remarks>
internal sealed partial class ScenarioRun
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private readonly Scenario scenario;
    private readonly Timeline timeline;
    private readonly ClusterCheck clusterCheck;
    private readonly StepPlayer stepPlayer;

    // PlaySteps sets these three fields once, when the cluster is ready and the steps begin.
    private TimeSpan readyAt;
    private ImmutableSortedDictionary<int, int> initialReplicasByWorker = ImmutableSortedDictionary<int, int>.Empty;
    private int membersAddedBeforeSteps;

    // When the current quiet time began: a time without problems or new moves. Null while the cluster has problems.
    private TimeSpan? quietSince;

    // The count of added members at quietSince. A higher count shows a new move. UpdateQuietTime sets both fields.
    private int membersAddedBeforeQuiet;

    /// <summary>Creates a run and schedules its start on the timeline.</summary>
    public ScenarioRun(Scenario scenario, Timeline timeline, IDriver driver, NetworkQuality quality)
    {
        this.scenario = scenario;
        this.timeline = timeline;
        Cluster = new SimulatedCluster(scenario, timeline, driver, quality);
        clusterCheck = new ClusterCheck(Cluster, driver);
        stepPlayer = new StepPlayer(Cluster);
        timeline.Schedule(TimeSpan.Zero, Begin);
    }

    /// <summary>The simulated cluster.</summary>
    public SimulatedCluster Cluster { get; }

    /// <summary>The result; null until the end.</summary>
    public ScenarioReport? Report { get; private set; }

    /// <summary>Whether the initial workers and collections are ready.</summary>
    public bool HaveStepsBegun => readyAt > TimeSpan.Zero;

    /// <summary>Whether the steps have begun, and the last one has ended.</summary>
    public bool AreStepsOver => HaveStepsBegun && timeline.Elapsed > StepsEndAt;

    /// <summary>Whether an operator outside the scenario still has work to do, so that the run cannot end.</summary>
    public bool IsOperatorBusy { get; set; }

    /// <summary>Ends the run with a failure that no waiting can heal, such as a violated safety rule.</summary>
    public void Fail(string reason) => Finish([reason], lastCheck: null, isPermanentFailure: true);

    /// <summary>Ends the run, for a caller that judges it by itself.</summary>
    public void Stop() => Finish(missedGoals: [], lastCheck: null);

    /// <summary>Plays a step that the scenario does not have, for an operator outside the scenario.</summary>
    public void Play(ScenarioStep step) => stepPlayer.Play(step);

    private bool IsFinished => Report is not null;

    private TimeSpan StepsEndAt => readyAt + scenario.LastStepEnd;

    private void PlaySteps(ClusterCheckResult result)
    {
        readyAt = timeline.Elapsed;
        initialReplicasByWorker = result.ReplicaCountsByWorker;
        membersAddedBeforeSteps = Cluster.Tally.AddedMembers;
        Cluster.Log(string.Create(CultureInfo.InvariantCulture, $"shards ready: {result.ShardCount}"));
        foreach (var step in scenario.Steps)
        {
            for (var i = 0; i < step.Times; i++)
            {
                timeline.Schedule(step.At + (step.Every * i), () => stepPlayer.Play(step));
            }
        }

        Cluster.Gateway.GenerateLoad(writes: !scenario.Idle, scenario.RequestRate);
        Poll();
    }

    private void Poll()
    {
        if (IsFinished)
        {
            return;
        }

        if (FindSafetyViolation() is { } reason)
        {
            Fail(reason);
            return;
        }

        if (timeline.Elapsed <= StepsEndAt)
        {
            timeline.Schedule(PollInterval, Poll);
            return;
        }

        clusterCheck.Run(scenario.End, EvaluateCheckResult);
    }

    private string? FindSafetyViolation()
    {
        if (Cluster.Tally.UnsafeDeletions > 0)
        {
            return "a worker deleted data that was still needed";
        }

        if (Cluster.Tally.DoubleBootstraps > 0)
        {
            return "the driver told a worker to bootstrap a shard group a second time or with the wrong members";
        }

        if (Cluster.Gateway.Requests.GetCount(RequestOutcome.WrongAnswer) > 0)
        {
            return "a written vector was not found on the worker that the driver routed to";
        }

        if (Cluster.Problems.Count > 0)
        {
            return "the driver gave a worker an invalid instruction";
        }

        if (Cluster.Inspector.BreachCount > 0)
        {
            return "the driver broke its contract";
        }

        if (Cluster.Groups.ShardsWithDataLoss is [var shardId, ..])
        {
            return string.Create(
                CultureInfo.InvariantCulture, $"shard {shardId} has lost vectors: no member of its group holds them");
        }

        return null;
    }

    private void EvaluateCheckResult(ClusterCheckResult result)
    {
        var problem = FindShardCountProblem(result)
            ?? stepPlayer.UnfinishedAction
            ?? (IsOperatorBusy ? "the findings still ask the operator for something" : null);
        if (problem is not null)
        {
            result = result with { Problems = result.Problems.Add(problem) };
        }

        UpdateQuietTime(hasProblems: !result.Problems.IsEmpty);
        var isQuietLongEnough = quietSince is { } since && timeline.Elapsed - since >= scenario.End.Quiet;
        if (isQuietLongEnough)
        {
            VerifyDataAndFinish(missedGoals: [], result);
            return;
        }

        var deadline = StepsEndAt + scenario.End.Within;
        if (timeline.Elapsed > deadline)
        {
            var missedGoals = result.Problems.IsEmpty ? ["replicas kept moving"] : result.Problems;
            VerifyDataAndFinish(missedGoals, result);
            return;
        }

        timeline.Schedule(PollInterval, Poll);
    }

    private string? FindShardCountProblem(ClusterCheckResult result)
    {
        var end = scenario.End;
        var hasTooFew = end.LeastShards is { } least && result.ShardCount < least;
        var hasTooMany = end.MostShards is { } most && result.ShardCount > most;
        if (hasTooFew || hasTooMany)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"the shard count is {result.ShardCount}, expected {end.LeastShards} to {end.MostShards}");
        }

        return null;
    }

    private void UpdateQuietTime(bool hasProblems)
    {
        if (hasProblems)
        {
            quietSince = null;
            return;
        }

        var hasJustHealed = quietSince is null;
        var hasNewMove = Cluster.Tally.AddedMembers != membersAddedBeforeQuiet;
        if (hasJustHealed || hasNewMove)
        {
            quietSince = timeline.Elapsed;
            membersAddedBeforeQuiet = Cluster.Tally.AddedMembers;
        }
    }

    // Every acknowledged vector must still be readable, whether or not the scenario reached its goal.
    private void VerifyDataAndFinish(ImmutableArray<string> missedGoals, ClusterCheckResult result) =>
        Cluster.Gateway.ReadAll((unreadableCount, totalCount) =>
        {
            if (unreadableCount == 0)
            {
                Finish(missedGoals, result);
                return;
            }

            var loss = string.Create(
                CultureInfo.InvariantCulture,
                $"{unreadableCount} of {totalCount} acknowledged vectors cannot be read at the end");
            Finish(missedGoals.Add(loss), result, isPermanentFailure: true);
        });
}
