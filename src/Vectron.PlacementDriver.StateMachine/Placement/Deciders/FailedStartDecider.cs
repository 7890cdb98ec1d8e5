using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>
/// Keeps moves away from a worker to which a recent move was <em>aborted</em>, that is, ended before the worker joined
/// the shard's group. Some aborted moves are also a <em>failed start</em>: the worker never got the shard running.
/// For a worker that can return to the shard, a rollback counts as both. One that an operator asked for counts only as
/// aborted.
/// </summary>
/// <remarks>
/// There are three rules:
/// <list type="bullet">
/// <item>For an hour after a failed start, balancing gives the worker no shard at all.</item>
/// <item>For ten minutes after an aborted move that barred its target, no move gives the worker that shard.</item>
/// <item>
/// For an hour after a failed start, all moves prefer other workers. This rule rejects nobody: the planners apply it
/// through <see cref="ShouldAvoid"/>.
/// </item>
/// </list>
/// </remarks>
internal sealed class FailedStartDecider : IDecider
{
    private const long FailedStartCooldownMs = MoveLimits.BalancingCooldownMs;
    private const long AbortedMoveCooldownMs = MoveLimits.FailureCooldownMs;

    /// <inheritdoc/>
    public string Name => "failed-start";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersThatFailed.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var nowUnixMs = request.Context.State.ClockUnixMs;
        if (request.Kind == MoveKind.Rebalance && HasRecentFailedStart(request.Worker, nowUnixMs))
        {
            return Verdict.No;
        }

        return WasTargetOfRecentAbortedMove(request.Worker, request.Shard!, nowUnixMs) ? Verdict.No : Verdict.Yes;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var state = request.Context.State;
        var worker = request.Worker;
        if (Evaluate(request) == Verdict.Yes)
        {
            return ShouldAvoid(state, worker)
                ? MessageCode.DeciderAvoidedAfterFailedStart.With(worker.Id)
                : MessageCode.DeciderStartsWell.With(worker.Id);
        }

        var shardId = request.Shard!.Id;
        var sameShardMinutes = AbortedMoveCooldownMs / 60_000;

        // Earlier feature levels have only one message for both kinds of rejection.
        var hasMessageForAbortedMove = state.FeatureLevel >= Level3.ManualMoves;
        if (hasMessageForAbortedMove && !HasRecentFailedStart(worker, state.ClockUnixMs))
        {
            return MessageCode.DeciderMoveEndedLately.With(worker.Id, shardId, sameShardMinutes);
        }

        var balancingMinutes = FailedStartCooldownMs / 60_000;
        return MessageCode.DeciderStartFailed.With(worker.Id, shardId, sameShardMinutes, balancingMinutes);
    }

    /// <summary>Whether other workers should be preferred, because this one recently failed to start a shard.</summary>
    public static bool ShouldAvoid(IPlacementState state, Worker worker) =>
        state.FeatureLevel >= Level3.ReturningWorkers && HasRecentFailedStart(worker, state.ClockUnixMs);

    // StartFailedUnixMs is reset to 0 when a move to the worker completes.
    private static bool HasRecentFailedStart(Worker worker, long nowUnixMs) =>
        worker.StartFailedUnixMs != 0 && nowUnixMs - worker.StartFailedUnixMs < FailedStartCooldownMs;

    private static bool WasTargetOfRecentAbortedMove(Worker worker, Shard shard, long nowUnixMs)
    {
        var failedUnixMs = shard.FindNode(worker.Id)?.FailedUnixMs ?? 0;
        if (failedUnixMs != 0 && nowUnixMs - failedUnixMs < AbortedMoveCooldownMs)
        {
            return true;
        }

        foreach (var formerHost in shard.FormerHosts)
        {
            // An aborted move leaves its target behind as a former host that never became a member.
            var wasTargetOfAbortedMove = formerHost.WorkerId == worker.Id && !formerHost.WasMember;
            if (wasTargetOfAbortedMove && nowUnixMs - formerHost.UnixMs < AbortedMoveCooldownMs)
            {
                return true;
            }
        }

        return false;
    }
}
