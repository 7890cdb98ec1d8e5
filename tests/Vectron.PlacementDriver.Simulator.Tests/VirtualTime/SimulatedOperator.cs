using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;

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

    private static readonly TimeSpan RoundInterval = TimeSpan.FromMinutes(1);

    private readonly VirtualScenario run;
    private readonly ISet<Exemption> exemptions;
    private readonly SimulatedScrubber scrubber;
    private readonly Dictionary<WorkerProcess, int> roundsOff = [];
    private Dictionary<string, int> roundsFollowed = [];

    private SimulatedOperator(VirtualScenario run, ISet<Exemption> exemptions)
    {
        this.run = run;
        this.exemptions = exemptions;
        scrubber = new SimulatedScrubber(run.Driver, Cluster.Groups);
    }

    private SimulatedCluster Cluster => run.Cluster;

    private PlacementSnapshot State => run.Driver.Current;

    /// <summary>Operates the run from now on, and records the exemptions that it needs.</summary>
    public static void Attach(VirtualScenario run, ISet<Exemption> exemptions) =>
        run.Cluster.Timeline.Schedule(RoundInterval, new SimulatedOperator(run, exemptions).PlayRound);

    private void PlayRound()
    {
        Cluster.Timeline.Schedule(RoundInterval, PlayRound);
        foreach (var process in Cluster.Processes)
        {
            roundsOff[process] = process.IsUp ? 0 : roundsOff.GetValueOrDefault(process) + 1;
        }

        if (!run.Driver.IsServing)
        {
            return;
        }

        var findings = HealthReport.Of(State).Findings;
        if (findings.Any(finding => finding.CheckName == "copies-marked"))
        {
            exemptions.Add(Exemption.MarkedCopy);
        }

        AddWorkerIfAdvised(findings);
        Finding[] followed = [.. findings.Where(Follow)];
        if (run.AreStepsOver)
        {
            FailIfFollowedInVain(followed);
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

        if (finding.CheckName == "frozen")
        {
            return LeaveFreeze(finding.Advice);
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

        var asksForScrub = advice.Contains("'vectron-pd scrub", StringComparison.Ordinal) && State.Freeze is null;
        if (asksForScrub)
        {
            scrubber.Scrub(GetShardsOfCollections(finding));
        }

        // The command itself suggests --allow-empty for shards that should be empty.
        ulong[] idsToConfirm = [.. Confirm().Matches(advice).SelectMany(ParseIds).Where(State.Workers.ContainsKey)];
        foreach (var id in idsToConfirm.Distinct())
        {
            scrubber.Confirm(id, shouldBeEmpty: shard => !Cluster.Groups.HasHadVectors(shard.Id));
        }

        return asksForWrite || asksForScrub || idsToConfirm.Length > 0;
    }

    private Shard[] GetShardsOfCollections(Finding finding) =>
    [
        .. finding.ShardIds.Select(id => State.Shards[id].Collection)
            .Distinct()
            .SelectMany(name => State.Collections[name].Routes.ShardIds)
            .Select(id => State.Shards[id]),
    ];

    private void DeleteUnknownId(Shard[] shards)
    {
        foreach (var shard in shards)
        {
            // The gateway's keys are random, or the start of a range.
            var unknownKey = shard.Range.End - 1;
            Cluster.Groups.TryWrite(shard.Id, new VectorWrite(unknownKey, IsDeletion: true));
        }
    }

    private bool LeaveFreeze(string advice)
    {
        if (advice.Contains("--force", StringComparison.Ordinal))
        {
            exemptions.Add(Exemption.ForcedFreezeEnd);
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
            if (rounds[subject] > MaxRounds && !exemptions.Contains(Exemption.MarkedCopy))
            {
                run.Fail($"this advice does not work: {subject}; {finding.Advice}");
            }
        }

        roundsFollowed = rounds;
        run.IsOperatorBusy = followed.Length > 0 && !exemptions.Contains(Exemption.MarkedCopy);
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

    private static IEnumerable<ulong> ParseIds(Match match) =>
        match.Groups["id"].Captures.Select(id => ulong.Parse(id.Value, CultureInfo.InvariantCulture));

    [GeneratedRegex(@"[Bb]ring workers? (?<id>\d+)(?:(?:, | and )(?<id>\d+))*.{0,20} back")]
    private static partial Regex BringBack();

    [GeneratedRegex(@"worker confirm (?<id>\d+)|empty shards of workers? (?<id>\d+)(?:(?:, | and )(?<id>\d+))*")]
    private static partial Regex Confirm();

    [GeneratedRegex("add (a worker|workers)|start (one |a )?(more )?workers?")]
    private static partial Regex AddWorker();
}
