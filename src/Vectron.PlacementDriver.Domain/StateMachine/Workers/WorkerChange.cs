using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>
/// A change of a worker's location or size (memory or disk). Planners delay the moves that the change causes by
/// <c>down_after_ms</c>; this delay is called the hold. The hold gives an operator time to correct a mistake, such as a
/// restart with a missing environment variable, because a replica can never move back to a worker that it has left.
/// </summary>
/// <param name="UnixMs">When the worker registered with the new values, by the cluster clock.</param>
public sealed record WorkerChange(long UnixMs)
{
    private const long RecentAfterHoldMs = 86_400_000;

    /// <summary>Where the worker was before this and its other recent changes; null if it is there now.</summary>
    public WorkerLocation? FormerLocation { get; init; }

    /// <summary>When the moves that the change causes may start, by the cluster clock.</summary>
    internal long GetHoldEndUnixMs(IPlacementState state) => UnixMs + state.Settings.EffectiveDownAfterMs;

    /// <summary>Whether the moves that a worker's last change causes must still wait.</summary>
    internal static bool HoldsMoves(IPlacementState state, Worker worker) =>
        worker.LastChange is { } change && state.ClockUnixMs < change.GetHoldEndUnixMs(state);

    /// <summary>
    /// A worker's settled location: its former location during the hold, and its current location otherwise.
    /// </summary>
    internal static WorkerLocation GetSettledLocation(IPlacementState state, Worker worker)
    {
        if (!HoldsMoves(state, worker))
        {
            return worker.Location;
        }

        return worker.LastChange!.FormerLocation ?? worker.Location;
    }

    /// <summary>Returns the worker at its settled location.</summary>
    internal static Worker AtSettledLocation(IPlacementState state, Worker worker) =>
        HoldsMoves(state, worker) ? worker with { Location = GetSettledLocation(state, worker) } : worker;

    /// <summary>
    /// The former location while the change is recent, and null afterwards. A change is recent until a day after its
    /// hold has ended. Health reports mention the former location for that long.
    /// </summary>
    internal WorkerLocation? FindRecentFormerLocation(IPlacementState state) =>
        state.ClockUnixMs < GetHoldEndUnixMs(state) + RecentAfterHoldMs ? FormerLocation : null;

    /// <summary>Records in the history what a registration changes, and returns the worker with that change.</summary>
    internal static Worker Record(PlacementDraft draft, Worker before, Worker after)
    {
        if (draft.FeatureLevel < FeatureLevels.PatientPlanning || IsFirstDescription(draft, before))
        {
            return after;
        }

        var isRelocated = before.Location != after.Location;
        var isResized = WorkerCapacity.Measure(before.Resources) != WorkerCapacity.Measure(after.Resources);
        if (!isRelocated && !isResized)
        {
            return after;
        }

        if (isRelocated)
        {
            var message = MessageCode.WorkerRelocated.With(
                after.Id, Describe(before.Location), Describe(after.Location));
            draft.AddHistoryEntry(HistorySubject.Worker, message, after.Id);
        }

        if (isResized)
        {
            var message = MessageCode.WorkerResized.With(
                after.Id, DescribeSize(before.Resources), DescribeSize(after.Resources));
            draft.AddHistoryEntry(HistorySubject.Worker, message, after.Id);
        }

        // If the worker recently went from zone A to B and now goes to C, its former location stays A. If it returns
        // to A instead, it has no former location.
        var locationBeforeRecentChange = before.LastChange?.FindRecentFormerLocation(draft);
        var formerLocation = locationBeforeRecentChange ?? before.Location;
        var isAtFormerLocation = formerLocation == after.Location;
        var change = new WorkerChange(draft.ClockUnixMs)
        {
            FormerLocation = isAtFormerLocation ? null : formerLocation,
        };
        return after with { LastChange = change };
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
        return draft.FeatureLevel >= FeatureLevels.ImportedWorkers && IsAsImported(before);
    }

    /// <summary>
    /// Whether a worker still looks as an import creates it: without a location, a size, a join time or a change.
    /// </summary>
    internal static bool IsAsImported(Worker worker) => worker is
    {
        JoinedUnixMs: null,
        LastChange: null,
        Location: { Region: "", Zone: "", Rack: "" },
        Resources: { MemoryBytes: 0, DiskBytes: 0 },
    };

    /// <summary>Names a location.</summary>
    internal static CodedMessage Describe(WorkerLocation location) =>
        MessageCode.LocationOfWorker.With(location.Region, location.Zone, location.Rack);

    private static CodedMessage DescribeSize(WorkerResources resources) => MessageCode.SizeOfWorker.With(
        Wording.FormatBytes(resources.MemoryBytes), Wording.FormatBytes(resources.DiskBytes));
}
