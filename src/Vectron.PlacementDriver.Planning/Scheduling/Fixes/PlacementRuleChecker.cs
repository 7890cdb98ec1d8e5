using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>Moves replicas off workers that do not satisfy the collection's placement rules.</summary>
internal sealed class PlacementRuleChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.CollectionRules;

    public override SchedulingKind? FixedBy => SchedulingKind.Rebalance;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        // The context caches a collection's rules together with the workers that match them.
        var rules = context.GetMatchingWorkers(tally.Shard).Rules;
        return context.MayForbidWorkers(rules) && BreaksRules(context.Snapshot, tally.Shard, rules);
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally)
    {
        var workerIds = FindViolatingReplicas(snapshot, tally.Shard).Select(replica => replica.WorkerId).ToArray();
        return $"the collection's rules forbid {Wording.FormatWorkers(workerIds)}";
    }

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has", "have")} a replica on a worker that the collection's rules forbid",
        "change the rules with " + ReplicaAdvice.SetPlacement + ", or "
            + context.Advice.ForNewWorkers(shardIds, "add workers that satisfy the rules"));

    public override Wait? PlanFix(MovePlanning planning, Shard shard)
    {
        if (planning.FindWaitUntilIdleAndLive(shard) is { } waitUntilReady)
        {
            return waitUntilReady;
        }

        // A shard makes only one move at a time, so stop at the first replica that can move.
        Wait? firstWait = null;
        foreach (var (workerId, unmetRequirement) in FindViolatingReplicas(planning.Snapshot, shard))
        {
            var reason = MessageCode.PlanLack.With(workerId, unmetRequirement);
            var wait = planning.AddReplicaOrWait(shard, MoveKind.Rule, workerId, reason, cause: MoveCause.Rule);
            var isMovePlanned = wait is null;
            if (isMovePlanned)
            {
                return null;
            }

            firstWait ??= wait;
        }

        return firstWait;
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning)
    {
        var violatingShards = planning.Snapshot.Collections.Values
            .Where(collection => planning.Health.MayForbidWorkers(collection.Placement))
            .SelectMany(collection => FindViolatingShards(planning, collection));
        foreach (var shard in violatingShards)
        {
            if (planning.IsClusterLimitReached(MoveKind.Rule))
            {
                yield break;
            }

            // The caller now plans this shard's move, which counts towards the limit.
            yield return shard;
        }
    }

    private static IEnumerable<Shard> FindViolatingShards(MovePlanning planning, Collection collection) =>
        collection.Routes.ShardIds
            .Where(planning.ShouldTry)
            .Select(id => planning.Snapshot.Shards[id])
            .Where(shard => BreaksRules(planning.Snapshot, shard, collection.Placement));

    private static IEnumerable<(ulong WorkerId, CodedMessage UnmetRequirement)> FindViolatingReplicas(
        PlacementSnapshot snapshot, Shard shard)
    {
        var rules = snapshot.Collections[shard.Collection].Placement;
        foreach (var id in shard.Replicas)
        {
            var worker = snapshot.Workers[id];
            if (rules.FindUnmetRequirement(worker) is { } unmetRequirement)
            {
                yield return (id, unmetRequirement);
            }
        }
    }

    // Whether FindViolatingReplicas would find anything. This runs for every shard, so it allocates nothing.
    private static bool BreaksRules(PlacementSnapshot snapshot, Shard shard, CollectionPlacement rules)
    {
        foreach (var id in shard.Replicas)
        {
            if (!rules.Allows(snapshot.Workers[id]))
            {
                return true;
            }
        }

        return false;
    }
}
