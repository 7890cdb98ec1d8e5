using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports collections whose rules allow fewer workers than the replication factor. Dead replicas of such a collection
/// cannot be replaced.
/// </summary>
internal sealed class RestrictiveRuleChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.RuleTooNarrow;

    public override bool DegradesCluster => true;

    public override bool CanBlockMoves => true;

    /// <summary>Returns a description of the problem if the rules allow too few workers; otherwise null.</summary>
    public static string? Describe(HealthContext context, CollectionPlacement rules, int replicationFactor)
    {
        var count = context.GetMatchingWorkers(rules).Known.Count;
        if (count >= replicationFactor)
        {
            return null;
        }

        var workersSatisfy = count switch
        {
            0 => "no worker satisfies",
            1 => "only 1 worker satisfies",
            _ => $"only {Plural.Of(count, "worker")} satisfy",
        };
        var inPool = context.Pools.Length > 1 ? $" in pool '{PoolName.Of(rules.Pool)}'" : "";
        return $"{workersSatisfy} the rules{inPool}, "
            + $"but each shard needs {Plural.Of(replicationFactor, "replica")}";
    }

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        foreach (var collection in context.Snapshot.Collections.Values)
        {
            // ReplicationFactorChecker reports a pool that is too small as a whole.
            if (!collection.Placement.NarrowsPool)
            {
                continue;
            }

            if (Describe(context, collection.Placement, collection.ReplicationFactor) is { } problem)
            {
                yield return new Violation(
                    Severity.Error,
                    $"collection {QuotedText.Whole(collection.Name)} cannot be repaired: {problem}",
                    "correct the rules with " + ReplicaAdvice.SetPlacement + ", or "
                        + context.Advice.ForNewWorkers(
                            collection.Routes.ShardIds, "add workers that satisfy them"));
            }
        }
    }
}
