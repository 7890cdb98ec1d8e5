using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Reports collections whose rules allow fewer workers than the replication factor. Dead replicas of such a collection
/// cannot be replaced.
/// </summary>
internal sealed class NarrowRuleChecker : ClusterChecker
{
    public override string Name => "rule-too-narrow";

    public override bool Degrades => true;

    public override bool BlocksMoves => true;

    /// <summary>Returns a description of the problem if the rules allow too few workers; otherwise null.</summary>
    public static string? Describe(HealthContext context, CollectionPlacement rules, int factor) =>
        context.WorkersFor(rules).Known.Count is var count && count < factor
            ? (count == 0 ? "no worker satisfies" : $"only {Wording.Count(count, "worker")} {(count == 1 ? "satisfies" : "satisfy")}")
                + $" the rules, but each shard needs {Wording.Count(factor, "replica")}"
            : null;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        foreach (var collection in context.Snapshot.Collections.Values)
        {
            if (!collection.Placement.AllowsAll && Describe(context, collection.Placement, collection.ReplicationFactor) is { } problem)
            {
                yield return new Violation(
                    Severity.Error,
                    $"collection {QuotedText.Of(collection.Name)} cannot be repaired: {problem}",
                    "correct the rules with placement set, or add workers that satisfy them");
            }
        }
    }
}
