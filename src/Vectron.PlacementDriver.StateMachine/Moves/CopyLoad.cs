using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>The copies that count against one limit: that of a worker, a zone or the cluster.</summary>
/// <remarks>
/// A copy <em>runs</em> from the addition of a move's target until that reports the other members' index. Before the
/// addition, it <em>waits</em>. The copy of a move that removes first runs from that removal on, so that no shard waits
/// for its turn with a voter too few.
/// </remarks>
/// <param name="Running">The copies that run.</param>
/// <param name="StalledRunning">The running copies whose moves are stalled.</param>
/// <param name="Waiting">The copies that wait.</param>
/// <param name="WaitingRepairs">The waiting copies of repairs.</param>
/// <param name="ActiveRepairs">The waiting copies of repairs that are not stalled.</param>
internal readonly record struct CopyLoad(
    int Running, int StalledRunning, int Waiting, int WaitingRepairs, int ActiveRepairs)
{
    /// <summary>The copies that run or wait.</summary>
    public int Total => Running + Waiting;

    /// <summary>The load of one move; zeros if it has no copy left to make.</summary>
    public static CopyLoad Of(IPlacementState state, ShardMove move) => move switch
    {
        { HasTarget: false } or { HasCopied: true } => default,
        _ when move.Phase is MovePhase.Adding or MovePhase.CatchingUp || HoldsSlotSinceRemoval(state, move) =>
            default(CopyLoad) with { Running = 1, StalledRunning = StalledMoves.IsStalled(state, move) ? 1 : 0 },
        { Phase: MovePhase.Starting } or { RemovesFirst: true } =>
            OfWaiting(move.Kind, StalledMoves.IsStalled(state, move)),
        _ => default,
    };

    /// <summary>Whether a move has removed its source first, and took its copy's slot for that.</summary>
    public static bool HoldsSlotSinceRemoval(IPlacementState state, ShardMove move) =>
        move is { RemovesFirst: true, Phase: MovePhase.Removing or MovePhase.Starting }
        && state.FeatureLevel >= Level14.HeldSlots;

    /// <summary>The load of one move whose target is yet to be added.</summary>
    public static CopyLoad OfWaiting(MoveKind kind, bool isStalled)
    {
        var repairs = MoveCounts.IsRepair(kind) ? 1 : 0;
        return new(Running: 0, StalledRunning: 0, Waiting: 1, repairs, ActiveRepairs: isStalled ? 0 : repairs);
    }

    /// <summary>
    /// The workers that a copy counts against: its target, and its source and its sender if they live.
    /// </summary>
    public static IEnumerable<Worker> FindWorkers(IPlacementState state, ulong leaderId, ulong sourceId, Worker? target)
    {
        if (leaderId != target?.Id && state.FindWorker(leaderId) is { Healthy: true } leader)
        {
            yield return leader;
        }

        if (sourceId != leaderId && state.FindWorker(sourceId) is { Healthy: true } source)
        {
            yield return source;
        }

        if (target is not null)
        {
            yield return target;
        }
    }

    public CopyLoad Add(CopyLoad other) => new(
        Running + other.Running,
        StalledRunning + other.StalledRunning,
        Waiting + other.Waiting,
        WaitingRepairs + other.WaitingRepairs,
        ActiveRepairs + other.ActiveRepairs);
}
