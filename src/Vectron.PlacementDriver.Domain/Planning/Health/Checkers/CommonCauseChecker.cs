namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports what several silent workers share, because that has probably failed, and not their disks.</summary>
internal sealed class CommonCauseChecker : ClusterChecker
{
    public override string Name => "common-cause";

    public override bool DegradesCluster => true;

    public override IEnumerable<Violation> Check(HealthContext context) => context.SilentGroups.All.Select(Describe);

    private static Violation Describe(SilentGroups.Group group)
    {
        // The severity is that of the workers' own findings, so this check never changes an exit code.
        var severity = group.Workers.All(worker => worker.Shards.IsEmpty) ? Severity.Warning : Severity.Error;
        var advice = $"check {group.WhatToCheck}. Their disks are probably intact, so try to bring the workers back. "
            + "'vectron-pd workers' lists them, and 'vectron-pd doctor -o json' has advice for those that are lost";
        return new Violation(severity, group.Problem, advice)
        {
            WorkerIds = [.. group.Workers.Select(worker => worker.Id).Order()],
        };
    }
}
