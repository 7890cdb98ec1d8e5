using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// Plays a scenario on a timeline. It starts the workers, creates the initial collections, plays the steps once
/// everything is ready, and waits for the required final state. The caller runs the timeline, in real or virtual time.
/// </summary>
internal sealed class ScenarioRun
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(10);

    private readonly Scenario scenario;
    private readonly Timeline timeline;
    private readonly ClusterCheck clusterCheck;
    private readonly StepPlayer stepPlayer;
    private ImmutableSortedDictionary<int, int> initialReplicas = ImmutableSortedDictionary<int, int>.Empty;
    private TimeSpan? readyAt;
    private TimeSpan? healedAt;
    private int membersAddedBeforeSteps;
    private int membersAddedWhenHealed;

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

    /// <summary>Fails the run because a safety rule was violated.</summary>
    public void Fail(string reason) => Finish([reason], null, isPermanentFailure: true);

    // The workers that are started when the run begins.
    private IEnumerable<WorkerProcess> InitialWorkers =>
        Cluster.Processes.Where(process => process.Number <= scenario.Workers || process.Worker.Profile.IsSearchOnly);

    private TimeSpan StepsEndAt => (readyAt ?? TimeSpan.Zero) + scenario.LastStepEnd;

    private void Begin()
    {
        Cluster.Log(string.Create(CultureInfo.InvariantCulture, $"workers to start: {scenario.Workers}"));
        foreach (var process in InitialWorkers)
        {
            // Stagger the starts over one heartbeat interval, so that the heartbeats are not in sync.
            process.Start(HeartbeatInterval * process.Number / (scenario.Workers + scenario.SearchOnly));
        }

        WaitForWorkers();
    }

    private void WaitForWorkers()
    {
        if (InitialWorkers.Any(process => process.HeartbeatCount == 0))
        {
            RetryStartup(WaitForWorkers);
            return;
        }

        foreach (var collection in scenario.InitialCollections)
        {
            stepPlayer.CreateCollection(collection);
        }

        WaitForCollections();
    }

    // The steps may begin before the replicas are balanced, so this check allows any spread.
    private void WaitForCollections() => clusterCheck.Run(scenario.End with { Spread = int.MaxValue }, result =>
    {
        if (Cluster.Collections.Count < scenario.Collections || !result.Problems.IsEmpty)
        {
            RetryStartup(WaitForCollections, result);
            return;
        }

        Cluster.Groups.BatchSize = scenario.BatchSize;
        FillCollections([.. Cluster.Collections], 0, () => PlaySteps(result));
    });

    private void FillCollections(ImmutableArray<string> collections, int index, Action onCompleted)
    {
        if (index == collections.Length || scenario.Vectors == 0)
        {
            onCompleted();
        }
        else
        {
            Cluster.Gateway.Fill(collections[index], scenario.Vectors, () => FillCollections(collections, index + 1, onCompleted));
        }
    }

    private void PlaySteps(ClusterCheckResult result)
    {
        // Only the initial vectors are batched. Each later write gets its own log entry.
        Cluster.Groups.BatchSize = 1;
        readyAt = timeline.Elapsed;
        initialReplicas = result.ReplicaCountsByWorker;
        membersAddedBeforeSteps = Cluster.Tally.AddedMembers;
        Cluster.Log(string.Create(CultureInfo.InvariantCulture, $"shards ready: {result.ShardCount}"));
        foreach (var step in scenario.Steps)
        {
            for (var i = 0; i < step.Times; i++)
            {
                timeline.Schedule(step.At + (step.Every * i), () => stepPlayer.Play(step));
            }
        }

        Cluster.Gateway.GenerateLoad(writes: !scenario.Idle);
        Poll();
    }

    private void RetryStartup(Action action, ClusterCheckResult? result = null)
    {
        if (timeline.Elapsed > StartupTimeout)
        {
            Finish([.. result?.Problems ?? [], "the initial workers and collections never became ready"], result);
        }
        else if (Report is null)
        {
            timeline.Schedule(TimeSpan.FromSeconds(1), () => action());
        }
    }

    private void Poll()
    {
        if (Report is not null)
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

    private void EvaluateCheckResult(ClusterCheckResult result)
    {
        var problem = FindShardCountProblem(result) ?? stepPlayer.UnfinishedAction;
        if (problem is not null)
        {
            result = result with { Problems = result.Problems.Add(problem) };
        }

        // The cluster must stay healed for the scenario's quiet time. A problem or a new move restarts that time.
        if (!result.Problems.IsEmpty || Cluster.Tally.AddedMembers != membersAddedWhenHealed)
        {
            healedAt = null;
        }

        if (result.Problems.IsEmpty && healedAt is null)
        {
            healedAt = timeline.Elapsed;
            membersAddedWhenHealed = Cluster.Tally.AddedMembers;
        }

        if (healedAt is { } since && timeline.Elapsed - since >= scenario.End.Quiet)
        {
            VerifyDataAndFinish([], result);
        }
        else if (timeline.Elapsed > StepsEndAt + scenario.End.Within)
        {
            VerifyDataAndFinish(result.Problems.IsEmpty ? ["replicas kept moving"] : result.Problems, result);
        }
        else
        {
            timeline.Schedule(PollInterval, Poll);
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

    // A limit that the scenario does not set is null, and a comparison with null is false.
    private string? FindShardCountProblem(ClusterCheckResult result) =>
        result.ShardCount < scenario.End.LeastShards || result.ShardCount > scenario.End.MostShards
            ? string.Create(CultureInfo.InvariantCulture, $"the shard count is {result.ShardCount}, expected {scenario.End.LeastShards} to {scenario.End.MostShards}")
            : null;

    private string? FindSafetyViolation() => Cluster switch
    {
        { Tally.UnsafeDeletions: > 0 } => "a worker deleted data that was still needed",
        { Tally.DoubleBootstraps: > 0 } => "the driver told a worker to bootstrap a shard group a second time or with the wrong members",
        _ when Cluster.Gateway.Requests.GetCount(RequestOutcome.WrongAnswer) > 0 => "a written vector was not found on the worker that the driver routed to",
        { Problems.Count: > 0 } => "the driver gave a worker an invalid instruction",
        { Inspector.BreachCount: > 0 } => "the driver broke its contract",
        { Groups.ShardsWithDataLoss: [var firstShardId, ..] } => string.Create(
            CultureInfo.InvariantCulture, $"shard {firstShardId} has lost vectors: no member of its group holds them"),
        _ => null,
    };

    private void Finish(ImmutableArray<string> missedGoals, ClusterCheckResult? result, bool isPermanentFailure = false)
    {
        if (Report is not null)
        {
            return;
        }

        var moves = Cluster.Tally.AddedMembers - membersAddedBeforeSteps;
        if (scenario.End.Moves is { } maxMoves && moves > maxMoves)
        {
            missedGoals = missedGoals.Add(string.Create(
                CultureInfo.InvariantCulture, $"replicas added: {moves}, expected at most {maxMoves}"));
        }

        if (missedGoals.IsEmpty && scenario.End.Refusals is { } refusals && Cluster.RefusalCount != refusals)
        {
            missedGoals = [string.Create(
                CultureInfo.InvariantCulture,
                $"drain requests that the driver refused: {Cluster.RefusalCount}, expected {refusals}")];
        }

        Report = new ScenarioReport
        {
            Scenario = scenario,
            MissedGoals = missedGoals,
            IsPermanentFailure = isPermanentFailure,
            Duration = timeline.Elapsed,
            ReadyAt = readyAt ?? TimeSpan.Zero,
            TimeToHeal = missedGoals.IsEmpty ? GetTimeToHeal() : null,
            Shards = result?.ShardCount ?? 0,
            Moves = moves,
            MinimumMoves = MinimumMoves.Compute(
                initialReplicas, [.. Cluster.Processes.Where(process => process.IsUsable).Select(process => process.Number)]),
            Tally = Cluster.Tally,
            Requests = Cluster.Gateway.Requests,
            FirstWrites = Cluster.Gateway.FirstWrites,
            Searches = Cluster.Gateway.Searches,
            FanOutSearches = Cluster.Gateway.FanOutSearches,
            InvalidInstructions = [.. Cluster.Problems],
            Breaches = Cluster.Inspector.Breaches,
            EventLog = [.. Cluster.EventLog],
        };
    }

    private TimeSpan? GetTimeToHeal() =>
        healedAt is { } since ? TimeSpan.FromTicks(Math.Max(0, (since - StepsEndAt).Ticks)) : null;
}
