using System.Collections.Immutable;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>Judges the step of a <see cref="CallPath"/> in which the workers answer reads.</summary>
internal static class ReadsStep
{
    /// <summary>The step before it is judged.</summary>
    public static PathStep Unchecked { get; } = new("reads", "the workers answer reads");

    /// <summary>Judges the step.</summary>
    /// <param name="probe">What the workers answered.</param>
    /// <param name="unsteadyIds">The workers that keep restarting.</param>
    public static PathStep Of(ProbeResult probe, ImmutableHashSet<ulong> unsteadyIds)
    {
        var causes = probe.FindAllCauses();
        var failures = causes.GroupBy(failure => NameProblem(failure.Problem), GetWorkerId)
            .Select(ids => $"{WorkerNames.Of([.. ids])}: {ids.Key}");
        var hasAskedAny = !probe.AnsweringIds.IsEmpty || causes.Length > 0;
        var step = hasAskedAny ? Unchecked.WithFailures(failures) : Unchecked;

        // The copies of a worker that keeps restarting are unverified too, but nobody planned that.
        var unaskedIds = probe.UncheckedIds.Except(probe.Unconfirmed.Select(GetWorkerId)).ToImmutableHashSet();
        var missingIds = unaskedIds.Intersect(probe.MissingIds.Union(unsteadyIds));
        step = step.WithDoubts([.. ListDoubts(probe, missingIds)]);

        var plannedIds = unaskedIds.Except(missingIds).Except(probe.MaintenanceIds);
        if (!plannedIds.IsEmpty)
        {
            step = step.Except(WorkerNames.Of(plannedIds));
        }

        var maintenanceIds = probe.MaintenanceIds.Intersect(probe.UncheckedIds);
        return maintenanceIds.IsEmpty ? step : step.Except($"{WorkerNames.Of(maintenanceIds)}: in maintenance");
    }

    private static IEnumerable<string> ListDoubts(ProbeResult probe, ImmutableHashSet<ulong> missingIds)
    {
        var slowIds = probe.SlowIds.Except(probe.Failures.Select(GetWorkerId));
        foreach (var alike in GroupPassingFailures(probe, probe.Recovered))
        {
            // The line about slow workers has the same hint.
            var ids = GetWorkerIds(alike);
            var needsHint = alike[0].MayBePacketLoss && !slowIds.IsSupersetOf(ids);
            var hint = needsHint ? $"; if that recurs, check {UnevenReads.NameCauses(ids)}" : "";
            yield return $"{WorkerNames.Of(ids)}: reads had to be repeated ({Quote(alike)}){hint}";
        }

        foreach (var alike in GroupPassingFailures(probe, probe.Unconfirmed))
        {
            var sequel = probe.DepartedIds.Contains(GetWorkerId(alike[0])) ? " and then left the routes" : "";
            yield return $"{WorkerNames.Of(GetWorkerIds(alike))}: failed a read ({Quote(alike)}){sequel}";
        }

        if (!slowIds.IsEmpty)
        {
            var slowness = UnevenReads.CompareTimes(probe, slowIds) ?? "far slower than the others";
            yield return $"{WorkerNames.Of(slowIds)}: {slowness}; "
                + $"if that recurs, check {UnevenReads.NameCauses(slowIds)}";
        }

        if (!missingIds.IsEmpty)
        {
            yield return $"{WorkerNames.Of(missingIds)}: in no route";
        }

        if (probe.UnaskedShardCount > 0)
        {
            yield return $"no replica of {Plural.Of(probe.UnaskedShardCount, "shard")} could be asked";
        }
    }

    // A worker with a confirmed failure already has a line.
    private static IEnumerable<ProbeFailure[]> GroupPassingFailures(
        ProbeResult probe, IEnumerable<ProbeFailure> failures)
    {
        var failedIds = probe.Failures.Select(GetWorkerId).ToHashSet();
        return failures.Where(failure => !failedIds.Contains(GetWorkerId(failure)))
            .GroupBy(failure => (failure.Problem, HasDeparted: probe.DepartedIds.Contains(GetWorkerId(failure))))
            .Select(alike => alike.ToArray());
    }

    // Errors often name their shard, so one stands for all.
    private static string Quote(ProbeFailure[] alike)
    {
        var first = alike[0];
        var text = first.Detail.Length > 0 ? first.Detail : NameProblem(first.Problem);
        return alike.All(failure => failure.Detail == first.Detail) ? text : $"for example, {text}";
    }

    private static ulong GetWorkerId(ProbeFailure failure) => failure.Read.Worker.WorkerId;

    private static ulong[] GetWorkerIds(ProbeFailure[] failures) => [.. failures.Select(GetWorkerId).Distinct()];

    private static string NameProblem(ProbeProblem problem) => problem switch
    {
        ProbeProblem.UnansweredLookup => "the name servers give no address",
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
}
