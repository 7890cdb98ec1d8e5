using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>The goal of <c>rebalance --wait</c>: the replicas are balanced, and no balancing move is left.</summary>
internal sealed class BalanceWait(Session session, MoveFollower follower)
{
    private readonly StuckShards stuckShards = new(session);

    private long? stuckSinceTimestamp;

    // Balancing may replace a cancelled move with one of another shard. So only a cancellation after which no move has
    // started keeps the round from its goal.
    private ulong? lastCancelledShardId;

    /// <summary>Returns the shards that a round of balancing is moving.</summary>
    public static ShardView[] FindMovingShards(ClusterPicture picture) =>
        [.. picture.Shards.Values.Where(shard => IsBalancing(shard.Move?.Kind))];

    /// <summary>Adds this wait to the command's result.</summary>
    /// <param name="result">The result.</param>
    /// <param name="start">The state just after the round has started.</param>
    public ChangeCommand.Result AddTo(ChangeCommand.Result result, ClusterPicture start)
    {
        Observe(start);
        return result with
        {
            CountRemaining = picture => FindMovingShards(picture).Length,
            CheckGoal = (picture, token) => CheckGoalAsync(picture, result, token),
        };
    }

    // A round also starts the moves that a collection's rules need.
    private static bool IsBalancing(string? kind) => kind is MoveKinds.Rebalance or MoveKinds.Rule;

    private async Task<(ExitCode Code, string Message)?> CheckGoalAsync(
        ClusterPicture picture, ChangeCommand.Result result, CancellationToken cancellationToken)
    {
        Observe(picture);
        ShardView[] moving = follower.HasRunningMoves ? FindMovingShards(picture) : [];
        var stuckMoves = await stuckShards.CheckMovesAsync(moving, cancellationToken);
        if (follower.HasRunningMoves)
        {
            stuckSinceTimestamp = null;
            return stuckMoves;
        }

        if (await follower.FetchUpcomingIfDueAsync(cancellationToken) is not { } upcoming)
        {
            return null;
        }

        stuckSinceTimestamp = upcoming.ImbalanceNeedsOperator
            ? stuckSinceTimestamp ?? TimeProvider.System.GetTimestamp()
            : null;

        // A frozen cluster plans nothing, whatever it needs.
        var needsMoves = upcoming.MayInclude(move => IsBalancing(move.Kind)) || upcoming.Scheduling.Freeze is not null;
        if (needsMoves)
        {
            // A pause alone may be lifted. Together with a cancellation, it withdraws the round.
            return lastCancelledShardId is { } cancelledId && upcoming.FindHold(MoveKinds.Rebalance) is { } hold
                ? (ExitCode.Refused, $"the move of shard {cancelledId} was cancelled, and {hold}")
                : null;
        }

        if (lastCancelledShardId is { } id && picture.Shards.TryGetValue(id, out var shard))
        {
            return follower.FindLostMove([shard], upcoming) is { } reason ? (ExitCode.Refused, reason) : null;
        }

        if (upcoming.Imbalance.Length > 0)
        {
            return HasBeenStuckForLong()
                ? (ExitCode.No, $"balancing cannot go on without you: {upcoming.Imbalance}")
                : null;
        }

        // The plan lacks the moves that have started since this picture.
        var current = await ClusterStateReader.FetchAsync(session, cancellationToken);
        return FindMovingShards(current).Length == 0 ? (ExitCode.Done, DescribeEnd(result)) : null;
    }

    private bool HasBeenStuckForLong() =>
        stuckSinceTimestamp is { } since && TimeProvider.System.GetElapsedTime(since) >= StuckShards.Patience;

    // A command that has started no round has no final message.
    private string DescribeEnd(ChangeCommand.Result result)
    {
        if (result.FinalMessage.Length > 0)
        {
            return result.FinalMessage;
        }

        return follower.StartedCount > 0 ? "nothing is left to balance" : result.Message;
    }

    private void Observe(ClusterPicture picture)
    {
        var startedBefore = follower.StartedCount;
        ulong[] cancelledBefore = [.. follower.CancelledShardIds];
        follower.Observe(picture, FindMovingShards(picture));
        if (follower.StartedCount > startedBefore)
        {
            lastCancelledShardId = null;
        }
        else if (follower.CancelledShardIds.Except(cancelledBefore).ToArray() is [.., var id])
        {
            lastCancelledShardId = id;
        }
    }
}
