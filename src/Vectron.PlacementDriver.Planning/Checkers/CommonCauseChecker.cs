using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports what several silent workers share, because that has probably failed, and not their disks.</summary>
internal sealed class CommonCauseChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.CommonCause;

    public override bool DegradesCluster => true;

    public override IEnumerable<Violation> Check(HealthContext context) =>
        context.SilentGroups.All.Select(group => Describe(context, group));

    private static Violation Describe(HealthContext context, SilentGroups.Group group)
    {
        var snapshot = context.Snapshot;

        // The severity is that of the workers' own findings, so this check never changes an exit code.
        var severity = group.Workers.All(worker => worker.Shards.IsEmpty) ? Severity.Warning : Severity.Error;
        var problem = group.Problem;
        ulong[] runningIds =
        [
            .. group.Workers.Where(worker => SignsOfLife.FindFollower(snapshot, worker) != 0)
                .Select(worker => worker.Id)
                .Order(),
        ];
        if (runningIds.Length > 0)
        {
            var verb = runningIds.Length == 1 ? "leads" : "lead";
            problem += $", but {Wording.FormatWorkers(runningIds)} still {verb} shards, "
                + "so they are probably cut off from the driver or overloaded";
        }

        var startingCount = group.Workers.Count(SilenceAdvice.HadManyShardsToStart);
        if (startingCount > 0)
        {
            problem += InvariantText.Of($"; {startingCount} of them had many shards to start, and may be overloaded");
        }

        var advice = $"check {group.WhatToCheck}. Check their load too: {SilenceAdvice.Overload}. "
            + "Their disks are probably intact, so try to bring the workers back, "
            + $"but restart none that runs before you have checked this: {SilenceAdvice.RestartRisk}. "
            + ShellCommand.Of("workers") + " lists them, and " + ShellCommand.Of("doctor --verbose")
            + " has advice for those that are lost";
        ulong[] workerIds = [.. group.Workers.Select(worker => worker.Id).Order()];
        var wait = startingCount > 0 ? "wait two minutes, then " : "";

        // If all workers are silent, none is left to repair anything from.
        var mayNeedRepair = runningIds.Length < workerIds.Length && snapshot.Workers.Values.Any(each => each.Healthy);
        var ifDiskIsGone = mayNeedRepair ? ". " + AdviseIfDiskIsGone(context, group) : "";
        return new Violation(severity, problem, advice)
        {
            WorkerIds = [.. workerIds],
            NextStep = $"if {Wording.FormatWorkers(workerIds)} have stopped, start them with their data directories. "
                + $"If they run, {wait}check {group.WhatToCheck}, but do not restart them" + ifDiskIsGone,
            Essential = "restart none that runs",
            WarnsAgainstRestart = true,
        };
    }

    private static AdviceText AdviseIfDiskIsGone(HealthContext context, SilentGroups.Group group) =>
        context.Advice.AppendObstacle(
            group.Workers.SelectMany(worker => worker.Shards),
            "Only if a disk is gone, run " + ShellCommand.Template("worker disk-lost ID"));
}
