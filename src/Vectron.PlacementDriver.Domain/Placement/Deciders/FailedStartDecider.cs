using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers on which a shard recently failed to start.</summary>
internal sealed class FailedStartDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "failed-start";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersThatFailed.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question)
    {
        var now = question.Context.State.ClockUnixMs;
        if (question.Kind == MoveKind.Rebalance
            && question.Worker.StartFailedUnixMs is var failedUnixMs and not 0
            && now - failedUnixMs < MoveLimits.BalancingCooldownMs)
        {
            return Verdict.No;
        }

        foreach (var former in question.Shard!.FormerHosts)
        {
            if (!former.WasMember
                && former.WorkerId == question.Worker.Id
                && now - former.UnixMs < MoveLimits.FailureCooldownMs)
            {
                return Verdict.No;
            }
        }

        return Verdict.Yes;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        Evaluate(question) == Verdict.Yes
            ? MessageCode.DeciderStartsWell.With(question.Worker.Id)
            : HasNoRecentFailure(question)
            ? MessageCode.DeciderMoveEndedLately.With(question.Worker.Id, question.Shard!.Id, MoveLimits.FailureCooldownMs / 60_000)
            : MessageCode.DeciderStartFailed.With(
                question.Worker.Id,
                question.Shard!.Id,
                MoveLimits.FailureCooldownMs / 60_000,
                MoveLimits.BalancingCooldownMs / 60_000);

    // A cancelled move also blocks the worker for a while, so that the same move is not planned again at once. But a
    // cancellation does not count as a failure.
    private static bool HasNoRecentFailure(in PlacementQuestion question) =>
        question.Context.State.FeatureLevel >= FeatureLevels.ManualMoves
        && (question.Worker.StartFailedUnixMs == 0
            || question.Context.State.ClockUnixMs - question.Worker.StartFailedUnixMs >= MoveLimits.BalancingCooldownMs);
}
