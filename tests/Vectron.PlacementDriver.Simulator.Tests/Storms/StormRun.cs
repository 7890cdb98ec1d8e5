using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Plays a storm in virtual time, and lets the judges look at it every second.</summary>
internal sealed partial class StormRun
{
    /// <summary>The clients write for this long, which bounds the size of the shards.</summary>
    public static readonly TimeSpan LoadTime = TimeSpan.FromMinutes(10);

    /// <summary>The driver has noticed a fault after this time: that to become suspect, and one heartbeat.</summary>
    public static readonly TimeSpan NoticeTime = TimeSpan.FromSeconds(16);

    private const int MaxHistoryEntries = 150;

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly Storm storm;
    private TimeSpan startedAt;
    private bool hasEnded;

    private StormRun(Storm storm, VirtualScenario run)
    {
        this.storm = storm;
        Run = run;
        Absences = new Absences(this);
        Evidence = new DamageEvidence(this);
        foreach (var (name, value) in storm.Settings)
        {
            run.ChangeSetting(name, value);
        }

        // The judge of routes decides whether the driver is to blame for a wrong read.
        run.Cluster.Gateway.ExcusesWrongRead = (_, _, _) => true;
        run.JudgesVotes = false;
        SimulatedOperator.Attach(run, storm.Operator);
        Schedule(default, StartWhenReady);
    }

    public VirtualScenario Run { get; }

    public StormVerdict Verdict { get; } = new();

    public Absences Absences { get; }

    public DamageEvidence Evidence { get; }

    /// <summary>The time since the first step.</summary>
    public TimeSpan Now => Run.Cluster.Timeline.Elapsed - startedAt;

    public bool HasRestore => storm.Cluster.Steps.Any(step => step.Fault == DriverFault.Restore);

    public PlacementSnapshot State => Run.Driver.Current;

    public ShardGroups Groups => Run.Cluster.Groups;

    /// <summary>The workers that have ever registered.</summary>
    public IEnumerable<WorkerProcess> Processes => Run.Cluster.Processes.Where(process => process.Id != 0);

    /// <summary>The shards that clients use.</summary>
    public IEnumerable<Shard> ActiveShards =>
        State.Collections.Values.SelectMany(collection => collection.Routes.ShardIds).Select(id => State.Shards[id]);

    public static StormVerdict Play(Storm storm)
    {
        // The judges end the run, so the scenario's own end must never come.
        var never = TimeSpan.FromDays(1);
        var end = new ScenarioEndState { Within = never, Quiet = never, Refusals = null };
        StormRun? run = null;
        try
        {
            var scenario = storm.Cluster with { End = end };
            var level = storm.FeatureLevel ?? FeatureLevels.Newest;
            var report = VirtualScenario.Play(scenario, featureLevel: level, prepare: each => run = new(storm, each));
            run!.Conclude(report);
        }
        catch (Exception crash) when (run is not null)
        {
            run.Fail(Promise.ScenarioChecksHold, $"the run crashes with {crash.GetType().Name}", crash.ToString());
        }

        return run.Verdict;
    }

    /// <summary>The process that has this worker's disk; null if that is lost.</summary>
    public WorkerProcess? FindProcess(ulong workerId) =>
        Processes.FirstOrDefault(process => process.Id == workerId && !process.HasLostDisk);

    /// <summary>The workers that a shard's group really has.</summary>
    public ulong[] GetMemberIds(ulong shardId) =>
        [.. (Groups.GetView(shardId)?.Members.Keys ?? []).Select(NodeIds.GetWorkerId)];

    public void Schedule(TimeSpan delay, Action action) => Run.Cluster.Timeline.Schedule(delay, action);

    public void Fail(Promise promise, string cause, string details) =>
        Verdict.Breaches.TryAdd(new(promise, cause), $@"at {Now:h\:mm\:ss}, {details}");

    public void Allow(Excuse excuse) => Verdict.Excuses.Add(excuse);

    /// <summary>Ends the storm. After a lasting harm, whatever else went wrong would only be its result.</summary>
    public void End()
    {
        hasEnded = true;
        Run.Stop();
    }

    private void StartWhenReady()
    {
        if (!Run.HaveStepsBegun)
        {
            Schedule(LookInterval / 4, StartWhenReady);
            return;
        }

        startedAt = Run.Cluster.Timeline.Elapsed;
        var faults = new FaultPlayer(this, storm.Faults);
        faults.Start();
        new LossJudge(this).Start();
        new PoolJudge(this).Start();
        Run.Applied += NoteRestore;
        Schedule(LoadTime, () => Run.Cluster.Gateway.AreWritesPaused = true);
        Look(
        [
            KeepDecommissionedWorkersOff,
            Absences.Look,
            Evidence.Look,
            new StopJudge(this).Look,
            new SealJudge(this).Look,
            new WorkerJudge(this).Look,
            new RouteJudge(this).Look,
            new JobJudge(this, storm, faults).Look,
        ]);
    }

    private void Look(Action[] looks)
    {
        Array.ForEach(looks, look => look());
        Schedule(LookInterval, () => Look(looks));
    }

    // Its old disk would not fit the new id that such a worker gets, so an operator does not start it again.
    private void KeepDecommissionedWorkersOff()
    {
        foreach (var process in Processes.Where(each => each is { IsLeaving: true, HasLostDisk: false, IsUp: true }))
        {
            if (!process.Worker.IsListening && State.FindWorker(process.Id) is null or { IsRetired: true })
            {
                process.Kill();
            }
        }
    }

    private void NoteRestore(PlacementSnapshot before, PlacementSnapshot after)
    {
        if (before.Freeze is null && after.Freeze is not null)
        {
            Run.Cluster.Inspector.Cluster.ForgetWhatTheBackupLacks();
            Evidence.Forget();
        }
    }

    private void Conclude(ScenarioReport report)
    {
        if (!hasEnded)
        {
            JudgeFailedCheck(report);
        }

        RequestTally[] tallies = [report.Requests, report.Searches, report.FanOutSearches];
        RequestOutcome[] shortOutcomes = [RequestOutcome.Incomplete, RequestOutcome.Behind, RequestOutcome.Installing];
        Verdict.ShortAnswers = tallies.Sum(tally => shortOutcomes.Sum(tally.GetCount));
        Verdict.FailedCalls = tallies.Sum(tally => tally.FailedCount) - Verdict.ShortAnswers;
        Verdict.CopiedReplicas = report.Moves;
        Verdict.JobTime = Verdict.JobTime == default ? Now : Verdict.JobTime;
        Verdict.Diagnostics = string.Join('\n', Diagnose(report));
    }

    private void JudgeFailedCheck(ScenarioReport report)
    {
        var text = report.InvalidInstructions.Concat(report.Breaches.Select(breach => breach.ToString()))
            .Concat(report.MissedGoals).First();

        // The judge of losses has seen every order, so the faults did this by themselves.
        var hasLostData = storm.Faults.Any(fault => fault.Kind == FaultKind.LostDisk)
            || Evidence.WasAnyCopyDamaged
            || ActiveShards.Any(shard => Groups.WasDamaged(shard.Id));
        if (hasLostData && text.Contains("no member of its group holds them", StringComparison.Ordinal))
        {
            Allow(Excuse.LostToFaults);
            return;
        }

        // To the driver, a follower whose heartbeats are lost looks dead. An order stands if its worker then returns.
        if (Processes.Any(each => text.Contains($"lost its replica on worker {each.Id} ", StringComparison.Ordinal)
            && (Absences.WasJustDown(each.Id) || WasRolledBackFrom(each.Id, text))))
        {
            Allow(Excuse.ReplacedAfterTimeout);
            return;
        }

        if (ActiveShards.Any(shard => text.Contains($"{shard.Id} lost its replica", StringComparison.Ordinal)
            && shard.Replicas.Any(id => FindProcess(id) is { Worker.IsIsolated: true })))
        {
            Allow(Excuse.PortMayBeOpen);
            return;
        }

        // Such a worker was registered after the backup without has_data, or has left a move that the backup still has.
        if (HasRestore
            && (text.Contains("because its disk has the old id", StringComparison.Ordinal)
                || text.Contains("re-add its former member", StringComparison.Ordinal)))
        {
            Allow(Excuse.OutdatedBackup);
            return;
        }

        if (ActiveShards.Any(shard => shard.Move is { } move && move.IsByHand(State)
            && text.Contains($"{shard.Id} added member ", StringComparison.Ordinal)
            && text.Contains($"while member {move.SourceId} was down", StringComparison.Ordinal)))
        {
            Allow(Excuse.MovedByHand);
            return;
        }

        var cause = Particulars().Replace(text.Split(". ")[0], "N");
        Fail(Promise.ScenarioChecksHold, cause.StartsWith("N ", StringComparison.Ordinal) ? cause[2..] : cause, text);
    }

    private bool WasRolledBackFrom(ulong workerId, string breach) => State.History.Entries.Any(entry =>
        breach.Contains($"shard {entry.ShardId} ", StringComparison.Ordinal)
        && entry.Text.ToString().EndsWith($"rolled back: worker {workerId} died", StringComparison.Ordinal));

    private IEnumerable<string> Diagnose(ScenarioReport report)
    {
        var startUnixMs = (Run.Cluster.Timeline.GetUtcNow() - Now).ToUnixTimeMilliseconds();
        return
        [
            $@"The events, of which the steps begin at {startedAt:mm\:ss}:",
            .. report.EventLog,
            "The findings:",
            .. HealthReport.Of(State).Findings
                .Select(found => $"{found.CheckName}: {found.Problem}. {found.Outlook} {found.Advice}"),
            "The driver's history, in seconds since the first step:",
            .. State.History.Entries.TakeLast(MaxHistoryEntries)
                .Select(entry => $"{(entry.UnixMs - startUnixMs) / 1000} {entry.Text}"),
        ];
    }

    [GeneratedRegex(@"'[^']*'|\S*\d\S*")]
    private static partial Regex Particulars();
}
