using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>Judges the steps of a <see cref="CallPath"/> that concern workers. Planned work is no failure.</summary>
internal static class WorkerSteps
{
    private const string InMaintenance = "in maintenance";
    private const string NetworkHint = "if that recurs, check the network for packet loss";

    private static readonly PathStep Heartbeats = new("heartbeats", "the workers reach the driver");
    private static readonly PathStep Shards = new("shards", "the shards have leaders");
    private static readonly PathStep Reads = new("reads", "the workers answer reads");

    /// <summary>The steps if the driver cannot say anything about its workers.</summary>
    public static PathStep[] Unchecked => [Heartbeats, Shards, Reads];

    /// <summary>Judges each step.</summary>
    public static PathStep[] Of(GetClusterStatusResponse status, ProbeResult probe) =>
        [CheckHeartbeats(status, probe), CheckShards(status, probe), CheckReads(status, probe)];

    private static PathStep CheckHeartbeats(GetClusterStatusResponse status, ProbeResult probe)
    {
        // The first releases do not count the workers by their status.
        if (status.Health.Workers.Count == 0)
        {
            return Heartbeats;
        }

        var total = status.Counts.Workers - Count(status.Health.Workers, "retired");
        var workers = Plural.Of(total, "worker");
        List<string> failures = total == 0 ? ["no worker has registered"] : [];
        var stoppedIds = probe.MaintenanceIds.Intersect(FindWorkers(status, Checks.WorkerDown, Checks.WorkerJoining));
        if (Count(status.Health.Workers, "silent", "down", "joining") - stoppedIds.Count is > 0 and var silentCount)
        {
            failures.Add($"no heartbeats from {silentCount} of {workers}");
        }

        // Reloading a proxy makes its workers suspect until their next heartbeats.
        var suspectIds = FindWorkers(status, Checks.WorkerSuspect).Except(probe.MaintenanceIds).ToArray();
        var runningIds = probe.AnsweringIds.Intersect(suspectIds);
        if (suspectIds.Length - runningIds.Count is > 0 and var suspectCount)
        {
            failures.Add($"a closed connection or an overdue heartbeat at {suspectCount} of {workers}");
        }

        if (status.Health.NodeFindings.Any(finding => finding.Is(Checks.WorkerUnknown)))
        {
            failures.Add("an unknown worker is refused");
        }

        return Heartbeats.WithFailures(failures).WithDoubts(
        [
            .. Note(probe.MaintenanceIds, InMaintenance),
            .. Note(runningIds, "suspect, but reads are answered"),
            .. Note(FindUnsteadyIds(status, probe), "restarting again and again"),
        ]);
    }

    private static PathStep CheckShards(GetClusterStatusResponse status, ProbeResult probe)
    {
        // The first releases do not know whether a shard's replicas run.
        if (status.Health.Shards.Count == 0)
        {
            return Shards;
        }

        // A new shard has no leader at first, which is no failure.
        var startingCount = status.Health.Findings.FirstOrDefault(each => each.Is(Checks.ShardsStarting))?.Count ?? 0;
        if (status.Counts.Shards == startingCount)
        {
            return Shards with { Details = [startingCount == 0 ? "there are no shards" : "all shards are starting"] };
        }

        var shards = Plural.Of(status.Counts.Shards, "shard");
        List<string> failures = [];
        if (status.Counts.LeaderlessShards - startingCount is > 0 and var leaderlessCount)
        {
            failures.Add($"no serving leader for {leaderlessCount} of {shards}");
        }

        // The state may still name a leader, but none lasts without a majority.
        if (Count(status.Health.Shards, "no majority", "none") is > 0 and var lostCount)
        {
            failures.Add($"no live majority for {lostCount} of {shards}");
        }

        // The state learns of leaders from heartbeats, so it can be late, or blind to workers that are cut off.
        if (failures.Count == 0 && probe.UnreadShardCount > 0)
        {
            return Shards with { Details = [$"no read of {probe.UnreadShardCount} of {shards} succeeded"] };
        }

        if (failures.Count == 0 && probe.UnaskedShardCount - startingCount is > 0 and var unaskedCount)
        {
            return Shards with { Details = [$"no replica of {unaskedCount} of {shards} could be asked"] };
        }

        var hasSilentWorkers = Count(status.Health.Workers, "silent", "down") > 0;
        if (failures.Count > 0 && hasSilentWorkers && probe.HaveAllAnswered)
        {
            return Shards with { Details = ["the silent workers' reports are missing"] };
        }

        var step = Shards.WithFailures(failures);
        return startingCount == 0 ? step : step.Except(Plural.Of(startingCount, "starting shard"));
    }

    private static PathStep CheckReads(GetClusterStatusResponse status, ProbeResult probe)
    {
        var causes = probe.FindAllCauses();
        var failures = causes.GroupBy(failure => NameProblem(failure.Problem), GetWorkerId)
            .Select(ids => $"{WorkerNames.Of([.. ids])}: {ids.Key}");
        var hasAskedAny = !probe.AnsweringIds.IsEmpty || causes.Length > 0;
        var step = hasAskedAny ? Reads.WithFailures(failures) : Reads;

        // The copies of a worker that keeps restarting are unverified too, but nobody planned that.
        var unaskedIds = probe.UncheckedIds.Except(probe.Unconfirmed.Select(GetWorkerId)).ToImmutableHashSet();
        var missingIds = unaskedIds.Intersect(probe.MissingIds.Union(FindUnsteadyIds(status, probe)));
        List<string> doubts = [.. DescribeUnevenReads(probe), .. Note(missingIds, "in no route")];
        if (probe.UnaskedShardCount > 0)
        {
            doubts.Add($"no replica of {Plural.Of(probe.UnaskedShardCount, "shard")} could be asked");
        }

        step = step.WithDoubts(doubts);
        if (unaskedIds.Except(missingIds).Except(probe.MaintenanceIds) is { IsEmpty: false } unroutedIds)
        {
            step = step.Except(WorkerNames.Of(unroutedIds));
        }

        return Note(probe.MaintenanceIds.Intersect(probe.UncheckedIds), InMaintenance) is [var note]
            ? step.Except(note)
            : step;
    }

    private static IEnumerable<string> DescribeUnevenReads(ProbeResult probe)
    {
        var failedIds = probe.Failures.Select(GetWorkerId).ToHashSet();
        foreach (var alike in Group(probe.Recovered))
        {
            var hint = alike[0].MayBePacketLoss ? $"; {NetworkHint}" : "";
            yield return $"{NameWorkers(alike)}: reads had to be repeated ({Quote(alike)}){hint}";
        }

        foreach (var alike in Group(probe.Unconfirmed))
        {
            var sequel = HasDeparted(alike[0]) ? " and then left the routes" : "";
            yield return $"{NameWorkers(alike)}: failed a read ({Quote(alike)}){sequel}";
        }

        if (probe.SlowIds.Except(probe.FindLossyIds()) is { IsEmpty: false } slowIds)
        {
            yield return $"{WorkerNames.Of(slowIds)}: far slower than the others; {NetworkHint}";
        }

        IEnumerable<ProbeFailure[]> Group(IEnumerable<ProbeFailure> failures) => failures
            .Where(failure => !failedIds.Contains(GetWorkerId(failure)))
            .GroupBy(failure => (failure.Problem, HasDeparted(failure)), (_, alike) => alike.ToArray());

        bool HasDeparted(ProbeFailure failure) => probe.DepartedIds.Contains(GetWorkerId(failure));

        static string NameWorkers(ProbeFailure[] alike) => WorkerNames.Of([.. alike.Select(GetWorkerId).Distinct()]);
    }

    // Errors often name their shard, so one stands for all.
    private static string Quote(ProbeFailure[] alike)
    {
        var first = alike[0];
        var text = first.Detail.Length > 0 ? first.Detail : NameProblem(first.Problem);
        return alike.All(failure => failure.Detail == first.Detail) ? text : $"for example, {text}";
    }

    private static ulong GetWorkerId(ProbeFailure failure) => failure.Read.Worker.WorkerId;

    private static ImmutableHashSet<ulong> FindUnsteadyIds(GetClusterStatusResponse status, ProbeResult probe) =>
        [.. FindWorkers(status, Checks.WorkerUnsteady).Except(probe.MaintenanceIds)];

    // A line about some workers, or none if there are no such workers.
    private static string[] Note(ImmutableHashSet<ulong> ids, string text) =>
        ids.Count == 0 ? [] : [$"{WorkerNames.Of(ids)}: {text}"];

    private static IEnumerable<ulong> FindWorkers(GetClusterStatusResponse status, params CheckDefinition[] checks) =>
        status.Health.Findings.Where(finding => checks.Any(finding.Is)).SelectMany(Findings.GetAllWorkerIds);

    private static string NameProblem(ProbeProblem problem) => problem switch
    {
        ProbeProblem.UnknownHost => "no such name",
        ProbeProblem.ClosedPort => "refused",
        ProbeProblem.ConnectTimeout or ProbeProblem.NoConnection => "no connection",
        ProbeProblem.BrokenConnection => "the connection fails",
        ProbeProblem.OtherProgram => "another program answers",
        ProbeProblem.ExpiredLease => "the lease is refused",
        ProbeProblem.RefusedEpoch => "the epoch is refused",
        ProbeProblem.Hang or ProbeProblem.NoAnswer => "no answer",
        _ => "reads fail",
    };

    private static int Count(IEnumerable<HealthCount> counts, params string[] statuses) =>
        counts.Where(entry => statuses.Contains(entry.Status)).Sum(entry => entry.Count);
}
