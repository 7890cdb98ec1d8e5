using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Calls off a collection's request for a split, and its running splits and merges. The shards that are already
/// replaced stay so.
/// </summary>
public sealed record CancelSplit(string Name) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => CollectionRule.ValidateCollectionName(Name);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.GuardedSplits;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindCollection(Name) is not { } collection)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, CollectionRule.CreateNotFoundMessage(Name));
        }

        var running = draft.Reshapes.Values.Where(reshape => reshape.Collection == Name).ToArray();
        if (collection.Split is null && running.Length == 0)
        {
            return CommandOutcome.Accepted();
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NothingReshaped.With());
        }

        var cause = MessageCode.SplitCancelled.With();
        ReshapeSteps.CallOffRequest(draft, Name, cause);
        foreach (var reshape in running)
        {
            if (ReshapeReview.IsAbortSafe(draft, reshape))
            {
                ReshapeSteps.Abort(draft, reshape, cause);
            }
            else
            {
                // The review aborts it once its origins have leaders.
                draft.Put(reshape with { DeadlineUnixMs = draft.ClockUnixMs });
            }
        }

        return CommandOutcome.Accepted();
    }
}
