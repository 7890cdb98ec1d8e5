using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Aborts the splits and merges that the driver's leader considers overdue or unable to succeed. Each one is checked
/// again against the current state. If its problem is gone, it is not aborted.
/// </summary>
/// <param name="Ids">The splits and merges to review.</param>
public sealed record ReviewReshapes(ImmutableArray<ulong> Ids) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Ids.IsDefault ? "the list of splits and merges is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.ReshapesNotReviewed.With());
        }

        foreach (var id in Ids)
        {
            if (!draft.Reshapes.TryGetValue(id, out var reshape))
            {
                continue;
            }

            if (ReshapeReview.FindAbortReason(draft, reshape, draft.ClockUnixMs) is { } abortReason)
            {
                ReshapeSteps.Abort(draft, reshape, abortReason);
            }
        }

        return CommandOutcome.Accepted();
    }
}
