using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Retires the id of each worker that is being decommissioned and hosts no shard. The driver's leader proposes this
/// command. It changes nothing in a freeze, because a frozen state may not know all of a worker's shards.
/// </summary>
public sealed record RetireDrainedWorkers : Command
{
    /// <summary>Whether the command would retire a worker.</summary>
    public static bool IsDue(IPlacementState state) => FindWorkers(state).Any();

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.Decommissions;

    /// <summary>
    /// Retires an empty worker, and frees its address, also from its pool. Its disk can never claim the id again.
    /// </summary>
    internal static void Retire(PlacementDraft draft, Worker worker)
    {
        WorkerIdentity.Retire(draft, worker with { DataIncarnation = "" }, MessageCode.WorkerDecommissioned.With());
        draft.SetPoolMembers(draft.PoolMembers.Remove(worker.RaftAddress));
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var worker in FindWorkers(draft).ToArray())
        {
            Retire(draft, worker);
        }

        return CommandOutcome.Accepted();
    }

    // A worker that reports shards which the state does not know may hold needed copies too.
    private static IEnumerable<Worker> FindWorkers(IPlacementState state) => state.Freeze is not null
        ? []
        : state.AllWorkers.Where(worker =>
            worker is { IsDecommissioning: true, Shards.IsEmpty: true, AreAssignmentsWithheld: false });
}
