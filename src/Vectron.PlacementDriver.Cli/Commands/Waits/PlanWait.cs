using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>The goal of <c>plan apply --wait</c>: each move of the plan has had its effect, and has ended.</summary>
/// <param name="moves">The moves that have started.</param>
/// <param name="follower">Notices cancellations.</param>
/// <param name="stuckShards">Notices moves that need the operator.</param>
internal sealed class PlanWait(IEnumerable<PlannedMove> moves, MoveFollower follower, StuckShards stuckShards)
{
    // A shard that is done stays done, even if the driver moves it again.
    private readonly List<PlannedMove> unfinished = [.. moves];

    /// <summary>Adds this wait to the command's result.</summary>
    public ChangeCommand.Result AddTo(ChangeCommand.Result result)
    {
        foreach (var move in unfinished)
        {
            follower.Add(
                move.ShardId,
                new() { Kind = move.Kind, SourceWorkerId = move.SourceWorkerId, TargetWorkerId = move.TargetWorkerId });
        }

        return result with
        {
            CountRemaining = CountUnfinished,
            FindAbortReason = FindDeletedShard,
            CheckGoal = async (picture, token) =>
            {
                var shards = unfinished.ConvertAll(move => picture.Shards[move.ShardId]);
                follower.Observe(picture, shards);
                return shards.Count == 0
                    ? (ExitCode.Done, result.FinalMessage)
                    : await follower.CheckCancelledAsync(shards, token)
                        ?? await stuckShards.CheckMovesAsync([.. shards], token);
            },
        };
    }

    private int CountUnfinished(ClusterPicture picture)
    {
        unfinished.RemoveAll(move => IsDone(picture, move));
        return unfinished.Count;
    }

    private string? FindDeletedShard(ClusterPicture picture) =>
        unfinished.Find(move => FindShard(picture, move) is null) is { } move
            ? $"shard {move.ShardId} was deleted before its move had finished"
            : null;

    private static bool IsDone(ClusterPicture picture, PlannedMove move)
    {
        if (FindShard(picture, move) is not { } shard || shard.Replicas.Contains(move.SourceWorkerId))
        {
            return false;
        }

        if (shard.Move is { } running && IsRelated(running, move))
        {
            return false;
        }

        // A move that was planned again may have had another target.
        var hasAllReplicas = shard.Replicas.Count >= picture.Collections[shard.Collection].ReplicationFactor;
        return move.TargetWorkerId == 0 || shard.Replicas.Contains(move.TargetWorkerId) || hasAllReplicas;
    }

    // Whether a move is the planned one, its rollback, or takes its place.
    private static bool IsRelated(MoveView running, PlannedMove planned) =>
        running.Kind == planned.Kind || running.Kind == MoveKinds.FillUp;

    private static ShardView? FindShard(ClusterPicture picture, PlannedMove move) =>
        picture.Shards.GetValueOrDefault(move.ShardId) is { Retiring: false } shard ? shard : null;
}
