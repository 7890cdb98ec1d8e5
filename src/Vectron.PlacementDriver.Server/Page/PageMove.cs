using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A move in progress, as the page shows it.</summary>
/// <param name="Kind">The kind of move.</param>
/// <param name="Phase">The move's current phase.</param>
/// <param name="From">The worker that loses a replica; 0 if the move only adds a replica.</param>
/// <param name="To">The worker that gets a replica; 0 if the move only removes a replica.</param>
/// <param name="Began">When the move began, in Unix milliseconds by the cluster clock.</param>
/// <param name="Since">When the current phase began, by the same clock.</param>
/// <param name="Attempts">How many times the current phase has timed out.</param>
/// <param name="Behind">
/// The number of log entries by which the target worker lagged at its last heartbeat; 0 if unknown.
/// </param>
/// <param name="Waits">A description of what the move is waiting for.</param>
/// <param name="Reason">A description of why the move was started.</param>
internal sealed record PageMove(
    string Kind, string Phase, ulong From, ulong To, long Began, long Since, int Attempts, ulong Behind, string Waits, string Reason)
{
    private const ulong UnknownLag = 0;

    /// <summary>Describes the move of a shard; null if the shard is not moving.</summary>
    public static PageMove? Of(PlacementSnapshot state, Shard shard)
    {
        if (shard.Move is not { } move)
        {
            return null;
        }

        return new PageMove(
            Kind: MoveName.Of(move.Kind),
            Phase: MoveName.Of(move.Phase),
            From: move.SourceId,
            To: move.TargetId,
            Began: move.StartedUnixMs,
            Since: move.PhaseSinceUnixMs,
            Attempts: move.Attempts,
            Behind: GetTargetLag(move),
            Waits: MoveProgress.DescribeWait(state, shard),
            Reason: move.Reason);
    }

    private static ulong GetTargetLag(ShardMove move)
    {
        if (move.Phase != MovePhase.CatchingUp)
        {
            return UnknownLag;
        }

        var appliedIndex = move.GetEvidence(move.TargetId).AppliedIndex;
        var hasReportedIndex = appliedIndex > 0;
        if (!hasReportedIndex)
        {
            return UnknownLag;
        }

        var isBehind = appliedIndex < move.CatchUpGoal;
        return isBehind ? move.CatchUpGoal - appliedIndex : 0;
    }
}
