using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects the targets of recently aborted moves, so that those moves are not planned again at once.</summary>
internal sealed class FailedStartDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "failed-start";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersThatFailed.With();

    /// <summary>
    /// Whether other workers should be preferred, because a shard recently failed to start on this one. Repairs and
    /// other necessary moves can still fall back on this worker. Balancing moves never use it.
    /// </summary>
    public static bool ShouldAvoid(IPlacementState state, Worker worker) =>
        state.FeatureLevel >= FeatureLevels.ReturningWorkers && HasRecentFailedStart(worker, state.ClockUnixMs);

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var nowUnixMs = request.Context.State.ClockUnixMs;

        // After a failed start, balancing gives the worker no shard at all for an hour.
        if (request.Kind == MoveKind.Rebalance && HasRecentFailedStart(request.Worker, nowUnixMs))
        {
            return Verdict.No;
        }

        // After a failed or cancelled move, no kind of move gives the worker the same shard for ten minutes.
        foreach (var formerHost in request.Shard!.FormerHosts)
        {
            // A former host that never became a member was the target of a move that failed or was cancelled.
            var wasTargetOfAbortedMove = formerHost.WorkerId == request.Worker.Id && !formerHost.WasMember;
            if (wasTargetOfAbortedMove && nowUnixMs - formerHost.UnixMs < MoveLimits.FailureCooldownMs)
            {
                return Verdict.No;
            }
        }

        return Verdict.Yes;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var workerId = request.Worker.Id;
        if (Evaluate(request) == Verdict.Yes)
        {
            return ShouldAvoid(request.Context.State, request.Worker)
                ? MessageCode.DeciderAvoidedAfterFailedStart.With(workerId)
                : MessageCode.DeciderStartsWell.With(workerId);
        }

        var cooldownMinutes = MoveLimits.FailureCooldownMs / 60_000;
        if (WasOnlyCancelled(request))
        {
            return MessageCode.DeciderMoveEndedLately.With(workerId, request.Shard!.Id, cooldownMinutes);
        }

        var balancingCooldownMinutes = MoveLimits.BalancingCooldownMs / 60_000;
        return MessageCode.DeciderStartFailed.With(
            workerId, request.Shard!.Id, cooldownMinutes, balancingCooldownMinutes);
    }

    // StartFailedUnixMs is reset to 0 when a move to the worker completes.
    private static bool HasRecentFailedStart(Worker worker, long nowUnixMs) =>
        worker.StartFailedUnixMs != 0 && nowUnixMs - worker.StartFailedUnixMs < MoveLimits.BalancingCooldownMs;

    // If a rejected worker has no recent failed start, its aborted move counts as cancelled. Before ManualMoves,
    // every rejection is explained as a failed start.
    private static bool WasOnlyCancelled(in PlacementRequest request) =>
        request.Context.State.FeatureLevel >= FeatureLevels.ManualMoves
        && !HasRecentFailedStart(request.Worker, request.Context.State.ClockUnixMs);
}
