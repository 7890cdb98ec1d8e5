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
    private static readonly TimeSpan StartupRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(10);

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

    /// <summary>Ends the run with a permanent failure, such as a violated safety rule.</summary>
    public void Fail(string reason) => Finish([reason], result: null, isPermanentFailure: true);

    // The workers that are started when the run begins.
    private IEnumerable<WorkerProcess> InitialWorkers =>
        Cluster.Processes.Where(process => process.Number <= scenario.Workers || process.Worker.Profile.IsSearchOnly);

    private bool IsFinished => Report is not null;

    private TimeSpan StepsEndAt => readyAt + scenario.LastStepEnd;

    private void Begin()
    {
        Cluster.Log(string.Create(CultureInfo.InvariantCulture, $"workers to start: {scenario.Workers}"));
        var workerCount = scenario.Workers + scenario.SearchOnly;
        foreach (var process in InitialWorkers)
        {
            // Stagger the starts over one heartbeat interval, so that the heartbeats are not in sync.
            process.Start(HeartbeatInterval * process.Number / workerCount);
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

    private void WaitForCollections()
    {
        // The steps may begin before the replicas are balanced, so this check allows any spread.
        var readyState = scenario.End with { Spread = int.MaxValue };
        clusterCheck.Run(readyState, result =>
        {
            var areAllCreated = Cluster.Collections.Count >= scenario.Collections;
            if (areAllCreated && result.Problems.IsEmpty)
            {
                Cluster.Groups.BatchSize = scenario.BatchSize;
                FillCollections(new Queue<string>(Cluster.Collections), onCompleted: () => PlaySteps(result));
            }
            else
            {
                RetryStartup(WaitForCollections, result);
            }
        });
    }

    private void RetryStartup(Action retry, ClusterCheckResult? result = null)
    {
        if (timeline.Elapsed > StartupTimeout)
        {
            var problems = result?.Problems ?? [];
            Finish([.. problems, "the initial workers and collections never became ready"], result);
        }
        else if (!IsFinished)
        {
            timeline.Schedule(StartupRetryDelay, retry);
        }
    }

    // Writes the initial vectors to one collection after the other.
    private void FillCollections(Queue<string> remaining, Action onCompleted)
    {
        if (remaining.Count == 0 || scenario.Vectors == 0)
        {
            onCompleted();
            return;
        }

        var collection = remaining.Dequeue();
        Cluster.Gateway.Fill(collection, scenario.Vectors, () => FillCollections(remaining, onCompleted));
    }

    private void PlaySteps(ClusterCheckResult result)
    {
        // Only the initial vectors are batched. Each later write gets its own log entry.
        Cluster.Groups.BatchSize = 1;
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

        Cluster.Gateway.GenerateLoad(writes: !scenario.Idle);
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
        var problem = FindShardCountProblem(result) ?? stepPlayer.UnfinishedAction;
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

    private void Finish(ImmutableArray<string> missedGoals, ClusterCheckResult? result, bool isPermanentFailure = false)
    {
        if (IsFinished)
        {
            return;
        }

        var moves = Cluster.Tally.AddedMembers - membersAddedBeforeSteps;
        if (scenario.End.Moves is { } maxMoves && moves > maxMoves)
        {
            missedGoals = missedGoals.Add(string.Create(
                CultureInfo.InvariantCulture, $"replicas added: {moves}, expected at most {maxMoves}"));
        }

        if (missedGoals.IsEmpty && FindRefusalCountProblem() is { } problem)
        {
            missedGoals = [problem];
        }

        var timeToHeal = missedGoals.IsEmpty ? GetTimeToHeal() : null;
        var usableWorkers = Cluster.Processes.Where(process => process.IsUsable).Select(process => process.Number);
        Report = new ScenarioReport
        {
            Scenario = scenario,
            MissedGoals = missedGoals,
            IsPermanentFailure = isPermanentFailure,
            Duration = timeline.Elapsed,
            ReadyAt = readyAt,
            TimeToHeal = timeToHeal,
            Shards = result?.ShardCount ?? 0,
            Moves = moves,
            MinimumMoves = MinimumMoves.Compute(initialReplicasByWorker, [.. usableWorkers]),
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

    private string? FindRefusalCountProblem()
    {
        var expected = scenario.End.Refusals;
        if (expected is null || Cluster.RefusalCount == expected.Value)
        {
            return null;
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"drain requests that the driver refused: {Cluster.RefusalCount}, expected {expected}");
    }

    private TimeSpan? GetTimeToHeal()
    {
        if (quietSince is not { } healedTime)
        {
            return null;
        }

        return healedTime > StepsEndAt ? healedTime - StepsEndAt : TimeSpan.Zero;
    }
}
