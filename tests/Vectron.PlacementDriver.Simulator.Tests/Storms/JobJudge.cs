using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Judges <see cref="Promise.NothingStaysStuck"/>, and ends the storm once nothing is left to do.</summary>
internal sealed class JobJudge(StormRun run, Storm storm, FaultPlayer faults)
{
    private const int SecondsBetweenLooks = 5;

    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(5);

    // Balancing and the scrubber may take over a minute to begin something new.
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(90);

    // Without faults there is nothing to compare with, so the jobs are stuck once no shard has changed for this long.
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(8);
    private static readonly TimeSpan LongestStorm = TimeSpan.FromMinutes(45);

    private readonly OpenWork work = new(run);
    private TimeSpan? calmTime;
    private TimeSpan openAt;
    private TimeSpan changedAt;
    private ulong lastEpochSum;
    private int lastUpCount;

    // A worker that the operator brings back, or adds, gives the driver new work.
    private TimeSpan workerCameAt;
    private int lookCount;

    public void Look()
    {
        if (++lookCount % SecondsBetweenLooks != 0)
        {
            return;
        }

        NoteChanges();
        var open = work.List();
        openAt = open.Count > 0 || !run.Run.AreStepsOver ? run.Now : openAt;

        // The operator would soon add a worker, which hides that none was missing.
        foreach (var shard in open.Select(each => each.Shard).Where(work.IsNeededWorkerBarred))
        {
            const string Cause = "a move gave up a rebooting worker, which the shard needs";
            run.Fail(Promise.NothingStaysStuck, Cause, $"shard {shard.Id} has no worker left");
        }

        if (faults.EndsAt is not { } faultsEnd || !run.Run.AreStepsOver)
        {
            return;
        }

        var calmSince = new[] { faultsEnd, storm.Cluster.LastStepEnd, workerCameAt }.Max();
        if (run.Now - new[] { openAt, calmSince }.Max() >= (run.Run.IsOperatorBusy ? Margin : QuietTime))
        {
            End(jobTime: openAt);
        }
        else if (IsOverdue(open, calmSince))
        {
            open.ForEach(each => Judge(each.Shard, each.Problem));
            End(jobTime: changedAt);
        }
    }

    private void NoteChanges()
    {
        var epochSum = run.State.Shards.Values.Aggregate(0UL, (sum, shard) => sum + shard.Epoch);
        changedAt = epochSum == lastEpochSum ? changedAt : run.Now;
        lastEpochSum = epochSum;
        var upCount = run.Processes.Count(process => process.IsUp);
        workerCameAt = upCount > lastUpCount ? run.Now : workerCameAt;
        lastUpCount = upCount;
    }

    private bool IsOverdue(List<(Shard Shard, string Problem)> open, TimeSpan calmSince)
    {
        var idleTime = run.Now - new[] { changedAt, calmSince }.Max();
        if (open.Count > 0 && idleTime > Margin && open.TrueForAll(each => work.FindExcuse(each.Shard) is not null))
        {
            return true;
        }

        if (storm.Faults.IsEmpty)
        {
            return idleTime > LongestWait || run.Now > LongestStorm;
        }

        // What the faults have destroyed is no part of the jobs, and is copied two replicas at a time at least.
        var repairTime = (storm.Cluster.CopyTime + TimeSpan.FromMinutes(1)) * faults.HarmedReplicas / 2;
        var timeLeft = calmSince + repairTime + Margin - run.Now;
        if (timeLeft > TimeSpan.Zero || open.Count == 0)
        {
            return run.Now - calmSince > LongestStorm;
        }

        calmTime ??= StormRun.Play(storm with { Faults = [] }).JobTime;
        return timeLeft + (2 * calmTime) <= TimeSpan.Zero;
    }

    private void Judge(Shard shard, string problem)
    {
        var details = $"shard {shard.Id} is on workers {string.Join(", ", shard.Replicas)}";
        if (work.IsNewTryAtClosedPort(shard.Move))
        {
            run.Allow(Excuse.PortMayBeOpen);
            return;
        }

        if (work.FindExcuse(shard) is not { } excuse)
        {
            var isIdle = run.Now - changedAt > TimeSpan.FromMinutes(3);
            run.Fail(Promise.NothingStaysStuck, isIdle ? problem : "the jobs go on, but too slowly", details);
            return;
        }

        var findings = HealthReport.Of(run.State).Findings;
        var hasAdvice = excuse == Excuse.OutdatedBackup
            ? findings.Any(finding => finding.CheckName == "frozen" && NamesAWayOut(finding.Advice))
            : findings.Any(finding => HasAdviceFor(finding, shard));
        if (hasAdvice)
        {
            run.Allow(excuse);
            return;
        }

        run.Fail(Promise.NothingStaysStuck, $"{problem}, and doctor has no advice", $"{details}; {excuse}");
    }

    private static bool NamesAWayOut(string advice) =>
        advice.Contains("newer backup", StringComparison.Ordinal)
        || advice.EndsWith("then run 'vectron-pd freeze leave'", StringComparison.Ordinal)
        || advice.Contains("disasters.md#all-workers-are-down", StringComparison.Ordinal);

    // A finding without shards and workers is about the whole cluster, or about a collection.
    private static bool HasAdviceFor(Finding finding, Shard shard) =>
        finding.Advice.Length > 0
        && (finding.ShardIds.Contains(shard.Id)
            || finding.WorkerIds.Any(shard.Replicas.Contains)
            || finding is { ShardIds.IsEmpty: true, WorkerIds.IsEmpty: true });

    private void End(TimeSpan jobTime)
    {
        run.Verdict.JobTime = jobTime;
        run.End();
    }
}
