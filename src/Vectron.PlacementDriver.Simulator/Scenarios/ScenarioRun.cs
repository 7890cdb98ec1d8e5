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
    private readonly ClusterCheck check;
    private readonly StepPlayer player;
    private ImmutableSortedDictionary<int, int> initialReplicas = ImmutableSortedDictionary<int, int>.Empty;
    private TimeSpan? readyAt;
    private TimeSpan? healedAt;
    private int addedBeforeSteps;
    private int addedWhenHealed;

    /// <summary>Creates a run and schedules its start on the timeline.</summary>
    public ScenarioRun(Scenario scenario, Timeline timeline, IDriver driver, NetworkQuality quality)
    {
        this.scenario = scenario;
        this.timeline = timeline;
        Cluster = new SimulatedCluster(scenario, timeline, driver, quality);
        check = new ClusterCheck(Cluster, driver);
        player = new StepPlayer(Cluster);
        timeline.After(TimeSpan.Zero, Begin);
    }

    /// <summary>The simulated cluster.</summary>
    public SimulatedCluster Cluster { get; }

    /// <summary>The result; null until the end.</summary>
    public ScenarioReport? Report { get; private set; }

    /// <summary>Fails the run because a safety rule was violated.</summary>
    public void Fail(string reason) => Finish([reason], null, broke: true);

    // The workers that start at the beginning.
    private IEnumerable<WorkerProcess> InitialWorkers =>
        Cluster.Processes.Where(process => process.Number <= scenario.Workers || process.Worker.Profile.IsSearchOnly);

    private TimeSpan StepsEnd => (readyAt ?? TimeSpan.Zero) + scenario.LastStepEnd;

    private void Begin()
    {
        Cluster.Log(string.Create(CultureInfo.InvariantCulture, $"{scenario.Workers} workers start"));
        foreach (var process in InitialWorkers)
        {
            process.Start(HeartbeatInterval * process.Number / (scenario.Workers + scenario.SearchOnly));
        }

        AwaitWorkers();
    }

    private void AwaitWorkers()
    {
        if (InitialWorkers.Any(process => process.Beats == 0))
        {
            RetryStartup(AwaitWorkers);
            return;
        }

        foreach (var collection in scenario.InitialCollections)
        {
            player.Create(collection);
        }

        AwaitCollections();
    }

    private void AwaitCollections() => check.Run(scenario.End with { Spread = int.MaxValue }, result =>
    {
        if (Cluster.Collections.Count < scenario.Collections || !result.Faults.IsEmpty)
        {
            RetryStartup(AwaitCollections, result);
            return;
        }

        Fill([.. Cluster.Collections], 0, () => PlaySteps(result));
    });

    private void Fill(ImmutableArray<string> names, int next, Action done)
    {
        if (next == names.Length || scenario.Vectors == 0)
        {
            done();
        }
        else
        {
            Cluster.Gateway.Fill(names[next], scenario.Vectors, () => Fill(names, next + 1, done));
        }
    }

    private void PlaySteps(ClusterCheckResult result)
    {
        readyAt = timeline.Elapsed;
        initialReplicas = result.Replicas;
        addedBeforeSteps = Cluster.Tally.Added;
        Cluster.Log(string.Create(CultureInfo.InvariantCulture, $"{result.Shards} shards are ready"));
        foreach (var step in scenario.Steps)
        {
            for (var i = 0; i < step.Times; i++)
            {
                timeline.After(step.At + (step.Every * i), () => player.Play(step));
            }
        }

        Cluster.Gateway.Run();
        Poll();
    }

    private void RetryStartup(Action action, ClusterCheckResult? result = null)
    {
        if (timeline.Elapsed > StartupTimeout)
        {
            Finish([.. result?.Faults ?? [], "the initial workers and collections never became ready"], result);
        }
        else if (Report is null)
        {
            timeline.After(TimeSpan.FromSeconds(1), () => action());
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

        if (timeline.Elapsed <= StepsEnd)
        {
            timeline.After(PollInterval, Poll);
            return;
        }

        check.Run(scenario.End, CheckResult);
    }

    private void CheckResult(ClusterCheckResult result)
    {
        if ((FindShardCountProblem(result) ?? player.Unfinished) is { } problem)
        {
            result = result with { Faults = result.Faults.Add(problem) };
        }

        if (!result.Faults.IsEmpty || Cluster.Tally.Added != addedWhenHealed)
        {
            healedAt = null;
        }

        if (result.Faults.IsEmpty && healedAt is null)
        {
            healedAt = timeline.Elapsed;
            addedWhenHealed = Cluster.Tally.Added;
        }

        if (healedAt is { } since && timeline.Elapsed - since >= scenario.End.Quiet)
        {
            End([], result);
        }
        else if (timeline.Elapsed > StepsEnd + scenario.End.Within)
        {
            End(result.Faults.IsEmpty ? ["replicas kept moving"] : result.Faults, result);
        }
        else
        {
            timeline.After(PollInterval, Poll);
        }
    }

    // Every acknowledged vector must still be readable, whether or not the scenario reached its goal.
    private void End(ImmutableArray<string> missed, ClusterCheckResult result) => Cluster.Gateway.ReadAll((missing, all) => Finish(
        missing == 0
            ? missed
            : missed.Add(string.Create(CultureInfo.InvariantCulture, $"{missing} of {all} acknowledged vectors cannot be read at the end")),
        result,
        broke: missing > 0));

    private string? FindShardCountProblem(ClusterCheckResult result) =>
        result.Shards < scenario.End.LeastShards || result.Shards > scenario.End.MostShards
            ? string.Create(CultureInfo.InvariantCulture, $"there are {result.Shards} shards, expected {scenario.End.LeastShards} to {scenario.End.MostShards}")
            : null;

    private string? FindSafetyViolation() => Cluster switch
    {
        { Tally.UnsafeDeletions: > 0 } => "a worker deleted data that was still needed",
        { Tally.DoubleBootstraps: > 0 } => "the driver asked to bootstrap a shard group twice",
        _ when Cluster.Gateway.Requests.Of(RequestOutcome.WrongAnswer) > 0 => "a written vector was not found on the worker that the driver routed to",
        { Problems.Count: > 0 } => "the driver gave a worker an invalid instruction",
        { Inspector.Count: > 0 } => "the driver broke its contract",
        _ when Cluster.Groups.Lost is [var first, ..] => string.Create(
            CultureInfo.InvariantCulture, $"shard {first} has lost vectors: no member of its group holds them"),
        _ => null,
    };

    private void Finish(ImmutableArray<string> missed, ClusterCheckResult? result, bool broke = false)
    {
        if (Report is not null)
        {
            return;
        }

        var moves = Cluster.Tally.Added - addedBeforeSteps;
        if (scenario.End.Moves is { } maxMoves && moves > maxMoves)
        {
            missed = missed.Add(string.Create(
                CultureInfo.InvariantCulture, $"{moves} replicas were added, expected at most {maxMoves}"));
        }

        if (missed.IsEmpty && scenario.End.Refusals is { } refusals && Cluster.Refusals != refusals)
        {
            missed = [string.Create(
                CultureInfo.InvariantCulture,
                $"{Cluster.Refusals} requests were refused as impossible, expected {refusals}")];
        }

        Report = new ScenarioReport
        {
            Scenario = scenario,
            Missed = missed,
            Broke = broke,
            Duration = timeline.Elapsed,
            ReadyAt = readyAt ?? TimeSpan.Zero,
            TimeToHeal = missed.IsEmpty && healedAt is { } since ? TimeSpan.FromTicks(Math.Max(0, (since - StepsEnd).Ticks)) : null,
            Shards = result?.Shards ?? 0,
            Moves = moves,
            LeastMoves = LeastMoves.Between(
                initialReplicas, [.. Cluster.Processes.Where(process => process.IsUsable).Select(process => process.Number)]),
            Tally = Cluster.Tally,
            Requests = Cluster.Gateway.Requests,
            Searches = Cluster.Gateway.Searches,
            FanOuts = Cluster.Gateway.FanOuts,
            Problems = [.. Cluster.Problems],
            Breaches = Cluster.Inspector.Breaches,
            Narration = [.. Cluster.Narration],
        };
    }
}
