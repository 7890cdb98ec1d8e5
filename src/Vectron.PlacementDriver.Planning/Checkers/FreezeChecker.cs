using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports a frozen cluster. Nothing else can be fixed until the freeze ends.</summary>
internal sealed class FreezeChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.Frozen;

    public override bool DegradesCluster => true;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        if (LostState.IsCauseOfFreeze(context.Snapshot))
        {
            yield return new Violation(Severity.Error, $"the cluster is frozen: {LostState.Problem}", LostState.Advice);
        }
        else if (context.Snapshot.Freeze is { } freeze)
        {
            var problem = $"the cluster has been frozen since {Wording.FormatTime(freeze.SinceUnixMs)}, "
                + $"so nothing is placed, moved or removed: {freeze.Reason}";
            yield return new Violation(Severity.Error, problem, GetAdvice(context.Snapshot, freeze));
        }
    }

    private static AdviceText GetAdvice(PlacementSnapshot snapshot, ClusterFreeze freeze)
    {
        var review = FreezeReview.Of(snapshot, freeze);
        if (review.Obstacles.IsEmpty)
        {
            return "check that every worker is back, then run " + ShellCommand.Of("freeze leave");
        }

        var obstacles = string.Join("; ", review.Obstacles);
        if (DroppedCollections.Describe(snapshot, review.UnreportedShards) is { } dropped)
        {
            return $"{obstacles}. Some reports may never come, because {dropped.Text}";
        }

        if (review.UnreportedShards.Any(id => RestartedWorkers.BlockMajority(snapshot, snapshot.Shards[id])))
        {
            return $"{obstacles}. Those reports may never come, because {RestartedWorkers.Advice}";
        }

        var isOutdated = !review.ShardsWithUnadoptableMembers.IsEmpty || freeze.SeenShardId != 0;
        var remedy = isOutdated
            ? ". If that stays so, restore a newer backup: see docs/reference/disasters.md#the-freeze-does-not-end"
            : "";
        return "resolve this before you run " + ShellCommand.Of("freeze leave") + $": {obstacles}{remedy}";
    }
}
