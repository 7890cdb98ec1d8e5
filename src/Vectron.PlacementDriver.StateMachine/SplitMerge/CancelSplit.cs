using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Calls off the requested split of a collection. The shards that are already replaced stay so. Without a request, it
/// changes nothing.
/// </summary>
public sealed record CancelSplit(string Name) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => CollectionRule.ValidateCollectionName(Name);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => FeatureLevels.GuardedSplits;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindCollection(Name) is not { } collection)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, CollectionRule.CreateNotFoundMessage(Name));
        }

        if (collection.Split is null)
        {
            return CommandOutcome.Accepted();
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NothingReshaped.With());
        }

        var running = draft.Reshapes.Values.Where(reshape => reshape.Collection == Name).ToArray();
        if (Array.Find(running, reshape => !ReshapeReview.IsAbortSafe(draft, reshape)) is { } unsafeToAbort)
        {
            var reason = MessageCode.CancelAwaitsLeader.With(unsafeToAbort.Id);
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, reason);
        }

        var cause = MessageCode.SplitCancelled.With();
        ReshapeSteps.CallOffRequest(draft, Name, cause);
        foreach (var reshape in running)
        {
            ReshapeSteps.Abort(draft, reshape, cause);
        }

        return CommandOutcome.Accepted();
    }
}
