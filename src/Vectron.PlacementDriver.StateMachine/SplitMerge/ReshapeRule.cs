using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>The conditions for starting a split or merge.</summary>
internal static class ReshapeRule
{
    /// <summary>A collection with this many shards is not split any further.</summary>
    public const int MaxShardsPerCollection = 4_096;

    /// <summary>How long to wait before a failed split or merge of a shard is tried again, in milliseconds.</summary>
    public const long FailureCooldownMs = 600_000;

    /// <summary>Finds what prevents a split or merge from starting.</summary>
    /// <param name="context">The state.</param>
    /// <param name="start">The requested split or merge.</param>
    /// <returns>The reason; null if it may start.</returns>
    public static CodedMessage? FindObstacle(PlacementContext context, ReshapeStart start)
    {
        var state = context.State;
        if (state.Reshapes.Count >= state.Settings.MaxReshapes)
        {
            return MessageCode.TooManyReshapes.With(state.Reshapes.Count);
        }

        for (var i = 0; i < start.Origins.Length; i++)
        {
            if (state.FindShard(start.Origins[i]) is not { } origin)
            {
                return MessageCode.ShardGone.With(start.Origins[i]);
            }

            // Epochs holds the epoch that each origin had when the reshape was planned.
            if (origin.Epoch != start.Epochs[i])
            {
                return MessageCode.PlanOutdated.With(origin.Id, origin.Epoch, start.Epochs[i]);
            }

            if (FindOriginObstacle(state, origin, SplitGuards.IsRequested(state, start)) is { } obstacle)
            {
                return obstacle;
            }
        }

        // The remaining checks rely on the loop above: every origin exists, and so does each of its workers.
        return FindRangeObstacle(state, start)
            ?? FindHostObstacle(context, start)
            ?? (state.FeatureLevel >= Level13.GuardedSplits ? SplitGuards.FindObstacle(state, start) : null);
    }

    /// <summary>How many shards a split or merge creates.</summary>
    public static int CountSuccessors(IPlacementState state, ReshapeStart start) =>
        start.Kind == ReshapeKind.Merge ? 1 : SplitRequest.Find(state, start.Origins[0])?.Parts ?? 2;

    private static CodedMessage? FindOriginObstacle(IPlacementState state, Shard origin, bool isRequested)
    {
        if (MoveStartRule.FindObstacle(state, origin) is { } obstacle)
        {
            return obstacle;
        }

        var hasFailedBefore = origin.ReshapeFailedUnixMs != 0;
        var sinceFailureMs = state.ClockUnixMs - origin.ReshapeFailedUnixMs;
        if (hasFailedBefore && !isRequested && sinceFailureMs < FailureCooldownMs)
        {
            return MessageCode.ReshapeFailedLately.With(origin.Id, sinceFailureMs / 1_000);
        }

        foreach (var workerId in origin.Replicas)
        {
            if (FindReplicaObstacle(state, origin, workerId) is { } replicaObstacle)
            {
                return replicaObstacle;
            }
        }

        if (origin.Replicas.Length != origin.ReplicationFactor)
        {
            // The replica count must be corrected first.
            return MessageCode.ReplicasWantedFirst.With(origin.Id, origin.Replicas.Length, origin.ReplicationFactor);
        }

        return null;
    }

    private static CodedMessage? FindReplicaObstacle(IPlacementState state, Shard origin, ulong workerId)
    {
        if (!state.IsLive(origin, workerId))
        {
            return MessageCode.ReplicaOfShardSilent.With(origin.Id, workerId);
        }

        // The Split capability covers merges too.
        var worker = state.FindWorker(workerId);
        if (worker is null || !worker.Capabilities.Contains(WorkerCapability.Split))
        {
            return MessageCode.WorkerCannotSplit.With(workerId, origin.Id, WorkerCapability.Split);
        }

        // A new shard begins to copy data as soon as it starts. If one of its replicas starts late, that replica
        // needs a full snapshot to get the data that it missed.
        if (CopyProof.IsRequired(state) && !worker.HasFullSnapshots)
        {
            return MessageCode.WorkerCannotSplit.With(workerId, origin.Id, WorkerCapability.FullSnapshots);
        }

        // Every replica of the old shard must be proven, because the new shards may copy from any of them. The
        // old shard is deleted afterwards, so any vectors that were not copied would be lost.
        if (!state.GetReplica(origin, workerId).IsProven)
        {
            return MessageCode.ReplicaMightLackVectors.With(workerId, origin.Id);
        }

        return null;
    }

    private static CodedMessage? FindRangeObstacle(IPlacementState state, ReshapeStart start)
    {
        var first = state.FindShard(start.Origins[0])!;
        var collection = state.FindCollection(first.Collection);
        if (collection is null || !collection.Routes.ShardIds.Contains(first.Id))
        {
            return MessageCode.ShardServesNoKeys.With(first.Id);
        }

        if (start.Kind == ReshapeKind.Merge)
        {
            var second = state.FindShard(start.Origins[1])!;
            var endsKeySpace = first.Range.End == ulong.MaxValue;
            var areRangesAdjacent = !endsKeySpace && second.Range.Start == first.Range.End + 1;
            var areNeighbours = second.Collection == first.Collection && areRangesAdjacent;
            return areNeighbours ? null : MessageCode.ShardsNotNeighbours.With(first.Id, second.Id);
        }

        // A split needs a key for each part, and room for one more shard in the collection.
        if (first.Range.End - first.Range.Start < (ulong)CountSuccessors(state, start) - 1)
        {
            return MessageCode.ShardHasOneKey.With(first.Id);
        }

        var shardCount = collection.Routes.ShardIds.Length;
        return shardCount >= MaxShardsPerCollection
            ? MessageCode.CollectionHasMostShards.With(collection.Name, shardCount)
            : null;
    }

    private static CodedMessage? FindHostObstacle(PlacementContext context, ReshapeStart start)
    {
        // HostsOfId is the id of the origin whose workers will host the new shards.
        if (!start.Origins.Contains(start.HostsOfId))
        {
            return MessageCode.ShardNoOrigin.With(start.HostsOfId);
        }

        var hostingOrigin = context.State.FindShard(start.HostsOfId)!;
        var successorCount = CountSuccessors(context.State, start);
        foreach (var id in hostingOrigin.Replicas)
        {
            var request = new PlacementRequest(context, context.State.FindWorker(id)!);
            if (!context.HasRoomInAssignmentList(request.Worker, hostingOrigin, successorCount))
            {
                return MessageCode.DeciderListFull.With(id, request.Worker.Shards.Count);
            }

            if (DeciderChain.FindObjectingDecider(request) is { } objectingDecider)
            {
                return objectingDecider.Explain(request);
            }
        }

        return null;
    }
}
