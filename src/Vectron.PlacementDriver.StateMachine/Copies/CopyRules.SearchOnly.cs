using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// The copies on search-only workers. SearchCopies explains when they count as complete.
internal partial class CopyRules
{
    /// <summary>
    /// The search-only copies that count in a shard that a split or merge creates. None does, because such workers do
    /// not get the vectors that the shard copies from its origins.
    /// </summary>
    public virtual ImmutableArray<ulong>? SearchCopiesOfSuccessor => [];

    /// <summary>Whether a worker also loses vectors when a replica of one of its shards restarts.</summary>
    public virtual bool DependsOnReplicas(Worker worker) => worker.IsSearchOnly;

    /// <inheritdoc cref="SearchCopies.CanBeComplete"/>
    public virtual bool CanSearchCopyBeComplete(IPlacementState state, Shard shard, Worker worker) =>
        SearchCopies.CanBeComplete(state, shard, worker);

    /// <inheritdoc cref="SearchCopies.FindCopySource"/>
    public virtual ulong FindSearchCopySource(IPlacementState state, Shard shard) =>
        SearchCopies.FindCopySource(state, shard);

    /// <inheritdoc cref="SearchCopies.ApplyHeartbeat"/>
    public virtual void ApplyHeartbeatToSearchCopies(PlacementDraft draft, Worker sender) =>
        SearchCopies.ApplyHeartbeat(draft, sender);

    /// <inheritdoc cref="SearchCopies.HandleRestart"/>
    public virtual void ApplyRestartToSearchCopies(PlacementDraft draft, Worker worker) =>
        SearchCopies.HandleRestart(draft, worker);
}
