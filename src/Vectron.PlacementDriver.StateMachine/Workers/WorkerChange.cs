using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>A change of a worker's location or size (memory or disk).</summary>
/// <remarks>
/// Two periods start with the change:
/// <list type="bullet">
/// <item>
/// The <em>hold</em> lasts for <c>down_after_ms</c>. Planners delay the moves that the change causes until it ends. The
/// hold gives an operator time to correct a mistake, such as a restart with a missing environment variable, because a
/// replica may be unable to move back to a worker that it has left.
/// </item>
/// <item>The change is <em>recent</em> until a day after the hold has ended.</item>
/// </list>
/// </remarks>
/// <param name="UnixMs">When the worker registered with the new values, by the cluster clock.</param>
public sealed record WorkerChange(long UnixMs)
{
    private const long RecentAfterHoldMs = 86_400_000;

    /// <summary>Where the worker was before it changed; null if that is also its current location.</summary>
    /// <remarks>
    /// Recent changes count as one. If a worker goes from zone A to B and soon afterwards to C, its former location is
    /// A. If it goes back to A instead, its former location is null.
    /// </remarks>
    public WorkerLocation? FormerLocation { get; init; }

    /// <summary>When the moves that the change causes may start, by the cluster clock.</summary>
    internal long GetHoldEndUnixMs(IPlacementState state) => UnixMs + state.Settings.EffectiveDownAfterMs;

    /// <summary>Whether the moves that a worker's last change causes must still wait.</summary>
    internal static bool AreMovesOnHold(IPlacementState state, Worker worker) =>
        worker.LastChange is { } change && state.ClockUnixMs < change.GetHoldEndUnixMs(state);

    /// <summary>
    /// A worker's settled location: its former location during the hold, and its current location otherwise.
    /// </summary>
    internal static WorkerLocation GetSettledLocation(IPlacementState state, Worker worker)
    {
        if (!AreMovesOnHold(state, worker))
        {
            return worker.Location;
        }

        return worker.LastChange!.FormerLocation ?? worker.Location;
    }

    /// <summary>Returns the worker at its settled location.</summary>
    internal static Worker AtSettledLocation(IPlacementState state, Worker worker) =>
        AreMovesOnHold(state, worker) ? worker with { Location = GetSettledLocation(state, worker) } : worker;

    /// <summary>
    /// The former location while the change is recent, and null afterwards. Health reports mention it for that long.
    /// </summary>
    internal WorkerLocation? FindRecentFormerLocation(IPlacementState state) =>
        state.ClockUnixMs < GetHoldEndUnixMs(state) + RecentAfterHoldMs ? FormerLocation : null;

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
}
