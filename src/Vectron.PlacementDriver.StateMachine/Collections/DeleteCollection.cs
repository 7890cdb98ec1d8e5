using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>
/// Deletes a collection. Its name can be reused at once. <see cref="ShardRetirement"/> describes how its shards leave
/// the workers. The command is rejected with <see cref="RejectionReason.NotFound"/> if the collection does not exist.
/// It is rejected with <see cref="RejectionReason.FailedPrecondition"/> while the collection is protected or the
/// cluster is frozen.
/// </summary>
public sealed record DeleteCollection(string Name) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => CollectionRule.ValidateCollectionName(Name);

    /// <inheritdoc/>
    /// <remarks>A deletion relieves an overloaded node.</remarks>
    public override bool IsLowPriority() => false;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindCollection(Name) is not { } collection)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, CollectionRule.CreateNotFoundMessage(Name));
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.CollectionNotDeleted.With(Name));
        }

        if (collection.IsDeleteProtected)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.CollectionIsProtected.With(Name));
        }

        draft.RemoveCollection(Name);
        foreach (var reshape in draft.Reshapes.Values)
        {
            if (reshape.Collection == Name)
            {
                ReshapeSteps.RemoveWithSuccessors(draft, reshape);
            }
        }

        foreach (var id in collection.Routes.ShardIds)
        {
            if (draft.FindShard(id) is { } shard)
            {
                // The collection's splits and merges were ended above, so the shard takes part in none (id 0).
                ShardRetirement.Start(draft, shard with { ReshapeId = 0 });
            }
        }

        draft.AddHistoryEntry(HistorySubject.Collection, MessageCode.CollectionDeleted.With(Name), collection: Name);
        return CommandOutcome.Accepted();
    }
}
