using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Recognizes the changes that end the rest of balancing. Heartbeats and restarts are not among them.
/// </summary>
internal static class UrgentChanges
{
    /// <summary>Whether such a change lies between two states. The cost grows only with what has changed.</summary>
    public static bool ExistBetween(PlacementSnapshot before, PlacementSnapshot after)
    {
        var changes = StateChanges.Between(before, after, touchedCollections: []);

        // An operator asks for splits with a setting, or by resuming them.
        var hasOperatorAsked = changes.Settings is not null || before.Pauses.Length > after.Pauses.Length;
        return hasOperatorAsked
            || changes.Workers.Any(HasBecomeAvailable)
            || changes.Shards.Any(StartsRebalance)
            || changes.Shards.Any(change => HasLeaderComeIntoDoubt(before, after, change));
    }

    private static bool HasBecomeAvailable(EntityChange<Worker> change)
    {
        var (before, after) = change;
        if (after is not { IsServing: true })
        {
            return false;
        }

        if (before is null)
        {
            return true;
        }

        var hasJoined = !before.IsServing && (before.IsDown || after.Shards.IsEmpty);
        var isUndrained = before.IsDraining && !after.IsDraining;

        // An operator's rebalance ends the wait for a new worker.
        var hasWaitEnded = before.JoinedUnixMs is not null && after.JoinedUnixMs is null;
        return hasJoined || isUndrained || hasWaitEnded || before.Pool != after.Pool;
    }

    // An operator's rebalance starts only the first moves, and balancing must go on from there.
    private static bool StartsRebalance(EntityChange<Shard> change) =>
        change is { Before.Move: null, After.Move.Kind: MoveKind.Rebalance };

    private static bool HasLeaderComeIntoDoubt(
        PlacementSnapshot before, PlacementSnapshot after, EntityChange<Shard> change)
    {
        if (FindDoubt(after, change.After) is not { } doubt)
        {
            return false;
        }

        return doubt != FindDoubt(before, change.Before);
    }

    // Returns the leader and the health of its copy if that is not proven. Only some workers can hand over the lead.
    // For the others, there would be nothing to plan.
    private static (ulong LeaderId, CopyHealth Copy)? FindDoubt(PlacementSnapshot state, Shard? shard)
    {
        if (shard is null || state.FindWorker(shard.LeaderId) is not { } leader)
        {
            return null;
        }

        var replica = state.GetReplica(shard, leader.Id);
        var canHandOver = leader.Capabilities.Contains(WorkerCapability.LeaderTransfer);
        return canHandOver && !replica.IsProven ? (leader.Id, replica.Copy) : null;
    }
}
