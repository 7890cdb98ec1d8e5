using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Freezing;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports a frozen cluster. Nothing else can be fixed until the freeze ends.</summary>
internal sealed class FreezeChecker : ClusterChecker
{
    public override string Name => "frozen";

    public override bool DegradesCluster => true;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        if (LostState.IsCauseOfFreeze(context.Snapshot))
        {
            yield return new Violation(Severity.Error, $"the cluster is frozen: {LostState.Problem}", LostState.Advice);
        }
        else if (context.Snapshot.Freeze is { } freeze)
        {
            var obstacles = FreezeReview.Of(context.Snapshot, freeze).Obstacles;
            var problem = $"the cluster has been frozen since {Wording.FormatTime(freeze.SinceUnixMs)}, "
                + $"so nothing is placed, moved or removed: {freeze.Reason}";
            var advice = obstacles.Any()
                ? $"resolve this before you run 'vectron-pd freeze leave': {string.Join("; ", obstacles)}"
                : "check that every worker is back, then run 'vectron-pd freeze leave'";
            yield return new Violation(Severity.Error, problem, advice);
        }
    }
}
