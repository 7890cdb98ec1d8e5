using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>Notices when a worker registers with a new location or size. See <see cref="WorkerChange"/>.</summary>
internal static class WorkerChangeRecorder
{
    /// <summary>Adds a history entry for a new location, and one for a new size.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="before">The worker before the registration.</param>
    /// <param name="after">The worker after the registration.</param>
    /// <returns>The change, which the caller must store in the worker; null if there is none.</returns>
    public static WorkerChange? RecordNewLocationOrSize(PlacementDraft draft, Worker before, Worker after)
    {
        if (draft.FeatureLevel < Level4.PatientPlanning || IsFirstDescription(draft, before))
        {
            return null;
        }

        var isRelocated = before.Location != after.Location;
        var isResized = WorkerCapacity.Measure(before.Resources) != WorkerCapacity.Measure(after.Resources);
        if (!isRelocated && !isResized)
        {
            return null;
        }

        if (isRelocated)
        {
            var message = MessageCode.WorkerRelocated.With(
                after.Id, WorkerChange.Describe(before.Location), WorkerChange.Describe(after.Location));
            draft.AddHistoryEntry(HistorySubject.Worker, message, after.Id);
        }

        if (isResized)
        {
            var message = MessageCode.WorkerResized.With(
                after.Id, DescribeSize(before.Resources), DescribeSize(after.Resources));
            draft.AddHistoryEntry(HistorySubject.Worker, message, after.Id);
        }

        return new WorkerChange(draft.ClockUnixMs) { FormerLocation = FindFormerLocation(draft, before, after) };
    }

    // The first location and size that the driver learns do not count as a change.
    private static bool IsFirstDescription(PlacementDraft draft, Worker before)
    {
        var isNewWorker = before.RegisteredUnixMs == 0;
        if (isNewWorker)
        {
            return true;
        }

        // An import records neither a location nor a size.
        return draft.FeatureLevel >= Level5.ImportedWorkers && WorkerChange.IsAsImported(before);
    }

    // If the worker recently went from zone A to B and now goes to C, its former location stays A. If it returns to A
    // instead, it has no former location.
    private static WorkerLocation? FindFormerLocation(PlacementDraft draft, Worker before, Worker after)
    {
        var locationBeforeRecentChange = before.LastChange?.FindRecentFormerLocation(draft);
        var formerLocation = locationBeforeRecentChange ?? before.Location;
        var isAtFormerLocation = formerLocation == after.Location;
        return isAtFormerLocation ? null : formerLocation;
    }

    private static CodedMessage DescribeSize(WorkerResources resources) => MessageCode.SizeOfWorker.With(
        Wording.FormatBytes(resources.MemoryBytes), Wording.FormatBytes(resources.DiskBytes));
}
