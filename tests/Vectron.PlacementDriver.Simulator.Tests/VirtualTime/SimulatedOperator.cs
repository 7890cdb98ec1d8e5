using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using DescribeCopiesRequest = Vectron.PlacementDriver.Protocol.Admin.V1.DescribeCopiesRequest;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// An operator who reads the findings once a minute, and does what their text says, and nothing else. The operator
/// checks each condition, such as "if its disk is gone", against the simulator's truth.
/// </summary>
internal sealed partial class SimulatedOperator
{
    // Advice that was followed this often after the last fault, and is still given, does not work. The limit is
    // above the time after which a move gives up on a member that its group refuses.
    private const int MaxRounds = 150;

    // A machine that is off needs this many rounds of repair, so the driver must first do without it.
    private const int RoundsToRepairMachine = 30;

    // Longer than a second failure and the repairs that the driver makes unasked.
    private const int RoundsOfPatience = 15;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromMinutes(1);

    private readonly VirtualScenario run;
    private readonly OperatorHabit habit;
    private readonly SimulatedScrubber scrubber;
    private readonly SimulatedRepair repair;
    private readonly Dictionary<WorkerProcess, int> roundsOff = [];
    private Dictionary<string, int> roundsFollowed = [];
    private bool isFinalScrubDue;
    private int roundsToWait;

    private SimulatedOperator(VirtualScenario run, OperatorHabit habit)
    {
        this.run = run;
        this.habit = habit;
        scrubber = new SimulatedScrubber(run);
        repair = new SimulatedRepair(run, scrubber);
        isFinalScrubDue = habit != OperatorHabit.FollowsFindings;
        roundsToWait = habit == OperatorHabit.ScrubsAlwaysAndWaits ? RoundsOfPatience : 0;
    }

    private SimulatedCluster Cluster => run.Cluster;

    private PlacementSnapshot State => run.Driver.Current;

    /// <summary>Operates the run from now on, and records the exemptions that it needs.</summary>
    public static void Attach(VirtualScenario run, OperatorHabit habit) =>
        run.Cluster.Timeline.Schedule(RoundInterval, new SimulatedOperator(run, habit).PlayRound);

    /// <summary>Returns the ids that a group of a match has captured.</summary>
    public static IEnumerable<ulong> ParseIds(Match match, string group = "id") =>
        match.Groups[group].Captures.Select(id => ulong.Parse(id.Value, CultureInfo.InvariantCulture));

    private void PlayRound()
    {
        Cluster.Timeline.Schedule(RoundInterval, PlayRound);
        foreach (var process in Cluster.Processes)
        {
            roundsOff[process] = process.IsUp ? 0 : roundsOff.GetValueOrDefault(process) + 1;
        }

        var isAway = habit == OperatorHabit.ComesLate && !run.AreStepsOver;
        if (isAway || !run.Driver.IsServing)
        {
            return;
        }

        ScrubUnasked();
        var findings = HealthReport.Of(State).Findings;
        AddWorkerIfAdvised(findings);
        Finding[] followed = [.. findings.Where(Follow)];
        if (run.AreStepsOver)
        {
            FailIfFollowedInVain(followed);
            roundsToWait--;
        }
    }

    private void ScrubUnasked()
    {
        if (isFinalScrubDue && run.AreStepsOver)
        {
            // Only a scrub of every copy can show a loss that the driver has not noticed.
            var report = scrubber.Scrub(new DescribeCopiesRequest { All = true });
            isFinalScrubDue = report.Copies.Any(copy => copy.Failure is not null);
        }
        else if (habit == OperatorHabit.RunsScrubber)
        {
            scrubber.Scrub(new DescribeCopiesRequest { Due = DueShards.ShardsPerRound });
        }
        else if (habit is OperatorHabit.ScrubsAlways or OperatorHabit.ScrubsAlwaysAndWaits)
        {
            scrubber.Scrub(new DescribeCopiesRequest { All = true });
        }
    }

    // Returns whether the finding asks for a command that is meant to end it.
    private bool Follow(Finding finding)
    {
        var text = $"{finding.Outlook} {finding.Advice}";
        foreach (var id in ParseIds(BringBack().Match(text)))
        {
            StartIfRepaired(id);
        }

        if (text.Contains("'vectron-pd worker disk-lost", StringComparison.Ordinal))
        {
            DeclareLostDisks(finding.WorkerIds.Concat(finding.RelatedWorkerIds));
        }

        if (finding.Advice.StartsWith("if a move gave it that shard", StringComparison.Ordinal))
        {
            // That is always so, because the scenarios mount no foreign disks.
            Restart(finding.WorkerIds[0]);
            return true;
        }

        if (run.AreStepsOver && roundsToWait <= 0 && State.Freeze is null)
        {
            repair.GiveUpIfNamed(text);
        }

        if (MoveByHand().Match(text) is { Success: true } move)
        {
            MoveAway(ParseIds(move).Single(), finding.ShardIds);
        }

        if (finding.CheckName == "frozen")
        {
            return LeaveFreeze(finding.Advice);
        }

        // The operator comes late, so that the driver first shows what it does by itself.
        if (text.Contains("'vectron-pd freeze declare'", StringComparison.Ordinal) && run.AreStepsOver)
        {
            Apply(new DeclareRestore(""), "freeze declare");
            return true;
        }

        return !finding.ShardIds.IsEmpty && FollowAdviceOnCopies(finding);
    }

    private bool FollowAdviceOnCopies(Finding finding)
    {
        var advice = finding.Advice;
        var asksForWrite = advice.Contains("write once to each shard", StringComparison.Ordinal);
        if (asksForWrite)
        {
            DeleteUnknownId(GetShardsOfCollections(finding));
        }

        // The advice may ask for a scrub only after a freeze, or once all workers have been changed.
        var isScrubForLater = State.Freeze is not null || advice.Contains("once all do", StringComparison.Ordinal);
        var needsScrub = advice.Contains("'vectron-pd scrub", StringComparison.Ordinal)
            || finding.CheckName is "copies-marked" or "copies-repairing";
        var asksForScrub = needsScrub && !isScrubForLater;
        if (asksForScrub)
        {
            ScrubAndRepair(finding);
        }

        if (advice.Contains("If its shards are meant to be empty", StringComparison.Ordinal))
        {
            AcceptLossOfEmptyCollections(finding);
        }

        ulong[] idsToConfirm = [.. Confirm().Matches(advice).SelectMany(match => ParseIds(match))];
        foreach (var id in idsToConfirm.Distinct().Where(State.Workers.ContainsKey))
        {
            scrubber.Confirm(id);
        }

        return asksForWrite || asksForScrub || idsToConfirm.Length > 0;
    }

    private void ScrubAndRepair(Finding finding)
    {
        var requests = finding.Advice.Contains("'vectron-pd scrub --all'", StringComparison.Ordinal)
            ? [new DescribeCopiesRequest { All = true }]
            : GetCollections(finding).Select(name => new DescribeCopiesRequest { Collection = name });
        foreach (var request in requests)
        {
            var report = scrubber.Scrub(request);
            if (run.AreStepsOver && roundsToWait <= 0)
            {
                repair.Follow(report);
            }
        }
    }

    private string[] GetCollections(Finding finding) =>
        [.. finding.ShardIds.Select(id => State.Shards[id].Collection).Distinct()];

    private Shard[] GetShardsOfCollections(Finding finding) =>
    [
        .. GetCollections(finding)
            .SelectMany(name => State.Collections[name].Routes.ShardIds)
            .Select(id => State.Shards[id]),
    ];

    private void AcceptLossOfEmptyCollections(Finding finding)
    {
        foreach (var name in GetCollections(finding))
        {
            var collection = State.Collections[name];
            Shard[] shards = [.. collection.Routes.ShardIds.Select(id => State.Shards[id])];
            var overfull = shards.Where(shard => shard.Replicas.Length > shard.ReplicationFactor);
            if (overfull.All(shard => run.GetTruth(shard.Id).IsEmpty))
            {
                var change = new SetCollectionPlacement(
                    name, shards[0].ReplicationFactor, collection.Placement, Forced: false);
                Apply(change with { AcceptsLoss = true }, $"placement set {name} --accept-loss");
            }
        }
    }

    private void DeleteUnknownId(Shard[] shards)
    {
        foreach (var shard in shards)
        {
            // The gateway's keys are random, or the start of a range.
            var unknownKey = shard.Range.End - 1;
            Cluster.Groups.TryWrite(shard.Id, new VectorWrite(unknownKey, IsDeletion: true));
        }
    }

    // The advice's earlier steps cannot open a port that the scenario keeps closed.
    private void MoveAway(ulong workerId, IEnumerable<ulong> shardIds)
    {
        if (FindProcessWithDisk(workerId) is not { Worker.IsIsolated: true })
        {
            return;
        }

        foreach (var shardId in shardIds)
        {
            var moves = State.Workers.Keys.Select(targetId => new MoveReplica(shardId, workerId, targetId));
            if (moves.FirstOrDefault(move => run.Driver.Apply(move).IsAccepted) is { } started)
            {
                Cluster.Log($"the operator moves shard {shardId} from worker {workerId} to {started.TargetId}");
            }
            else if (State.Shards[shardId].Move is null && !State.Workers[workerId].IsDraining)
            {
                Apply(new DrainWorker(workerId), $"worker drain {workerId}");
            }
        }
    }

    private bool LeaveFreeze(string advice)
    {
        if (advice.Contains("--force", StringComparison.Ordinal))
        {
            run.Exemptions.Add(Exemption.ForcedFreezeEnd);
            Apply(new LeaveFreeze(Force: true), "freeze leave --force");
            return true;
        }

        // "Check that every worker is back."
        ulong[] missingIds = [.. State.Workers.Keys.Where(id => FindProcessWithDisk(id) is { IsUp: false })];
        Array.ForEach(missingIds, StartIfRepaired);
        if (missingIds.Length == 0 && advice.EndsWith("run 'vectron-pd freeze leave'", StringComparison.Ordinal))
        {
            Apply(new LeaveFreeze(Force: false), "freeze leave");
        }

        return true;
    }

    private void StartIfRepaired(ulong workerId)
    {
        if (FindProcessWithDisk(workerId) is { } process && roundsOff[process] >= RoundsToRepairMachine)
        {
            Start(process);
        }
    }

    private void DeclareLostDisks(IEnumerable<ulong> workerIds)
    {
        foreach (var id in workerIds.Where(id => State.FindWorker(id) is { IsRetired: false, Healthy: false }))
        {
            // A wiped worker is about to return, and a destroyed one is not.
            var isDiskGone = FindProcessWithDisk(id) is null;
            if (isDiskGone && Cluster.Processes.Any(process => process.Id == id && roundsOff[process] > 2))
            {
                Apply(new DeclareDiskLost(id), $"worker disk-lost {id}");
            }
        }
    }

    // The advice to add a worker also comes as a precaution. The operator follows it only if a move waits for one.
    private void AddWorkerIfAdvised(IReadOnlyList<Finding> findings)
    {
        var isAdvised = findings.Any(finding => AddWorker().IsMatch(finding.Advice));
        var isNeeded = findings.Any(finding =>
            finding.CheckName is "shards-under-replicated" or "worker-draining"
            && finding.Outlook.Contains("No eligible worker", StringComparison.Ordinal));
        var spare = Cluster.Processes.LastOrDefault(process => process is { Id: 0, IsUp: false });
        if (isAdvised && isNeeded && spare is not null && run.AreStepsOver)
        {
            if (findings.Select(finding => AddToPool().Match(finding.Advice)).FirstOrDefault(match => match.Success)
                is { Groups: [_, var pool] })
            {
                Apply(new SetWorkerPool(pool.Value, [spare.Worker.Profile.RaftAddress], Forced: false), "pools add");
            }

            Start(spare);
        }
    }

    private void FailIfFollowedInVain(Finding[] followed)
    {
        var rounds = new Dictionary<string, int>();
        foreach (var finding in followed)
        {
            var subject = $"{finding.CheckName}: {finding.Problem}";
            rounds[subject] = roundsFollowed.GetValueOrDefault(subject) + 1;
            if (rounds[subject] > MaxRounds)
            {
                run.Fail($"this advice does not work: {subject}; {finding.Advice}");
            }
        }

        roundsFollowed = rounds;
        run.IsOperatorBusy = followed.Length > 0 || isFinalScrubDue;
    }

    private WorkerProcess? FindProcessWithDisk(ulong workerId) =>
        Cluster.Processes.FirstOrDefault(process => process.Id == workerId && !process.HasLostDisk);

    private void Restart(ulong workerId)
    {
        if (FindProcessWithDisk(workerId) is { IsUp: true } process)
        {
            process.Kill();
            Start(process);
        }
    }

    private void Start(WorkerProcess process)
    {
        Cluster.Log($"the operator starts worker {process.Number}");
        process.Start(TimeSpan.Zero);
    }

    private void Apply(Command command, string name)
    {
        var outcome = run.Driver.Apply(command);
        Cluster.Log($"the operator runs '{name}': {(outcome.IsAccepted ? "done" : outcome.Message)}");
    }

    [GeneratedRegex(@"[Bb]ring workers? (?<id>\d+)(?:(?:, | and )(?<id>\d+))*.{0,20} back")]
    private static partial Regex BringBack();

    [GeneratedRegex(@"worker confirm (?<id>\d+)|empty shards of workers? (?<id>\d+)(?:(?:, | and )(?<id>\d+))*")]
    private static partial Regex Confirm();

    [GeneratedRegex(@"moves start \d+ --from (?<id>\d+)")]
    private static partial Regex MoveByHand();

    [GeneratedRegex("add (a worker|workers)|start (one |a )?(more )?workers?")]
    private static partial Regex AddWorker();

    [GeneratedRegex(@"pools add (\S+) WORKER")]
    private static partial Regex AddToPool();
}
