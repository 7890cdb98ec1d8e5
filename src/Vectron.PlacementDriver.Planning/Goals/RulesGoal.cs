using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Each shard of a collection has its factor on allowed workers, and its new copies are complete.</summary>
public static class RulesGoal
{
    /// <summary>Judges a collection by the factor and the rules that were set for it.</summary>
    public static GoalStatus Check(
        PlacementSnapshot state, string name, int factor, CollectionPlacement rules, IEnumerable<FollowedMove> seen,
        CancellationToken cancellationToken)
    {
        if (state.FindCollection(name) is not { } collection)
        {
            return new(Remaining: 0, GoalVerdict.Withdrawn, $"{name} was deleted");
        }

        // As in a change of the rules, a goal that names no pool means the collection's own.
        rules = rules with { Pool = PoolName.ToStored(rules.Pool ?? collection.Placement.Pool) };
        var shards = collection.Routes.ShardIds.Order()
            .Select(id => state.Shards[id])
            .ToLookup(shard => NeedsMove(state, shard, factor, rules));
        Shard[] needingMoves = [.. shards[true]];
        Shard[] needingCopies = [.. shards[false].Where(shard => NewCopies.HasUnproven(state, shard))];
        if (collection.ReplicationFactor != factor || collection.Placement.Pool != rules.Pool
            || !DemandsAtLeast(collection.Placement, rules))
        {
            var reason = $"somebody else has changed the rules of {name}: "
                + $"see {ShellCommand.Of("placement show", name)}";
            return new(needingMoves.Length + needingCopies.Length, GoalVerdict.Withdrawn, reason);
        }

        // The cancellation of a drain or of a balancing move does not concern the rules.
        var seenForRules = seen.Where(move => IsForRules(move.Kind));
        return UnfinishedShards.Judge(state, needingMoves, needingCopies, seenForRules, cancellationToken);
    }

    private static bool DemandsAtLeast(CollectionPlacement current, CollectionPlacement wanted)
    {
        var keepsAllowedZones = wanted.UseZones.IsEmpty
            || (!current.UseZones.IsEmpty && current.UseZones.All(wanted.UseZones.Contains));
        return keepsAllowedZones
            && wanted.AvoidZones.All(current.AvoidZones.Contains)
            && wanted.RequiredCapabilities.All(current.RequiredCapabilities.Contains);
    }

    private static bool IsForRules(MoveKind? kind) => kind is MoveKind.Rule or MoveKind.FillUp or MoveKind.Trim;

    private static bool NeedsMove(PlacementSnapshot state, Shard shard, int factor, CollectionPlacement rules)
    {
        // Any other move has an extra replica for a while.
        var hasSurplus = shard.Move is null && shard.Replicas.Length > factor;

        // A retired worker stays a member until it is replaced, but it holds no replica.
        return IsForRules(shard.Move?.Kind)
            || hasSurplus
            || shard.Replicas.Length < factor
            || shard.Replicas.Select(id => state.Workers[id]).Any(worker => worker.IsRetired || !rules.Allows(worker));
    }
}
