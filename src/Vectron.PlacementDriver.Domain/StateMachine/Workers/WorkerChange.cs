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
    private const long ReportingPeriodMs = 86_400_000;

    /// <summary>Where the worker used to be; null if only its size changed, or if it has returned there.</summary>
    public WorkerLocation? FormerLocation { get; init; }

    /// <summary>Whether the moves that a worker's last change causes must still wait.</summary>
    internal static bool HoldsMoves(IPlacementState state, Worker worker) => worker.LastChange?.GetHoldEndUnixMs(state) > state.ClockUnixMs;

    /// <summary>
    /// A worker's settled location: its former location during the hold, and its current location otherwise.
    /// </summary>
    internal static WorkerLocation GetSettledLocation(IPlacementState state, Worker worker) =>
        HoldsMoves(state, worker) && worker.LastChange!.FormerLocation is { } formerLocation ? formerLocation : worker.Location;

    /// <summary>Returns the worker at its settled location.</summary>
    internal static Worker AtSettledLocation(IPlacementState state, Worker worker) =>
        HoldsMoves(state, worker) ? worker with { Location = GetSettledLocation(state, worker) } : worker;

    /// <summary>Records in the history what a registration changes, and returns the worker with that change.</summary>
    internal static Worker Record(PlacementDraft draft, Worker before, Worker after)
    {
        var isRelocated = before.Location != after.Location;
        var isResized = WorkerCapacity.Measure(before.Resources) != WorkerCapacity.Measure(after.Resources);
        var hasChanged = isRelocated || isResized;
        if (draft.FeatureLevel < FeatureLevels.PatientPlanning || IsFirstDescription(draft, before) || !hasChanged)
        {
            return after;
        }

        if (isRelocated)
        {
            draft.AddHistoryEntry(HistorySubject.Worker, MessageCode.WorkerRelocated.With(after.Id, Describe(before.Location), Describe(after.Location)), after.Id);
        }

        if (isResized)
        {
            draft.AddHistoryEntry(HistorySubject.Worker, MessageCode.WorkerResized.With(after.Id, Describe(before.Resources), Describe(after.Resources)), after.Id);
        }

        // After several changes in a row, the former location is the location from before the first change.
        var formerLocation = before.LastChange?.FindReportedLocation(draft) ?? before.Location;
        var isAtFormerLocation = formerLocation == after.Location;
        var change = new WorkerChange(draft.ClockUnixMs)
        {
            FormerLocation = isAtFormerLocation ? null : formerLocation,
        };
        return after with { LastChange = change };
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
    internal static CodedMessage Describe(WorkerLocation location) => MessageCode.LocationOfWorker.With(location.Region, location.Zone, location.Rack);

    /// <summary>When the moves that the change causes may start, by the cluster clock.</summary>
    internal long GetHoldEndUnixMs(IPlacementState state) => UnixMs + state.Settings.EffectiveDownAfterMs;

    /// <summary>
    /// The former location, for as long as health reports mention it: until a day after the hold has ended. Returns
    /// null afterwards.
    /// </summary>
    internal WorkerLocation? FindReportedLocation(IPlacementState state) =>
        state.ClockUnixMs < GetHoldEndUnixMs(state) + ReportingPeriodMs ? FormerLocation : null;

    // The first location and size that the driver learns do not count as a change. This applies to a new worker
    // (RegisteredUnixMs is 0), and also to an imported worker, because an import records neither value.
    private static bool IsFirstDescription(PlacementDraft draft, Worker before) => before.RegisteredUnixMs == 0
        || (draft.FeatureLevel >= FeatureLevels.ImportedWorkers && IsAsImported(before));

    private static CodedMessage Describe(WorkerResources resources) =>
        MessageCode.SizeOfWorker.With(Wording.FormatBytes(resources.MemoryBytes), Wording.FormatBytes(resources.DiskBytes));
}
