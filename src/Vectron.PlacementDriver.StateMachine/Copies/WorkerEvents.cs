using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Tells whether something has happened to a worker since a scrub began. It could have lost vectors in any event, such
/// as a restart, silence or a hang.
/// </summary>
internal static class WorkerEvents
{
    /// <summary>Whether the worker may have had an event after the revision.</summary>
    public static bool MayHaveOccurredSince(PlacementDraft draft, Worker worker, long revision) =>
        draft.FeatureLevel >= Level13.DecidingFields
            ? worker.EventRevision > revision
            : Level12Readers.MayHaveEventSince(draft.History, worker.Id, revision);

    /// <summary>Whether a confirmation was the worker's last event.</summary>
    public static bool EndWithConfirmation(PlacementDraft draft, Worker worker) =>
        draft.FeatureLevel >= Level13.DecidingFields
            ? worker.ConfirmedRevision is not null && worker.ConfirmedRevision == worker.EventRevision
            : Level12Readers.EndsWithConfirmation(draft.History, worker.Id);

    /// <summary>The workers that an operator has confirmed, each with the revision of the confirmation.</summary>
    public static (ulong WorkerId, long Revision)[] FindConfirmations(IPlacementState state)
    {
        if (state.FeatureLevel < Level13.DecidingFields)
        {
            return Level12Readers.FindConfirmations(state.History);
        }

        var confirmedWorkers = state.AllWorkers.Where(worker => worker.ConfirmedRevision is not null);
        return [.. confirmedWorkers.Select(worker => (worker.Id, worker.ConfirmedRevision!.Value))];
    }
}
