using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.SplitMerge;

/// <summary>The conditions for starting a split or merge.</summary>
public static class ReshapeRule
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

            if (origin.Epoch != start.Epochs[i])
            {
                return MessageCode.PlanOutdated.With(origin.Id, origin.Epoch, start.Epochs[i]);
            }

            if (FindOriginObstacle(context, origin) is { } obstacle)
            {
                return obstacle;
            }
        }

        return FindRangeObstacle(state, start) ?? FindHostObstacle(context, start);
    }

    private static CodedMessage? FindOriginObstacle(PlacementContext context, Shard origin)
    {
        var state = context.State;
        if (MoveStartRule.FindObstacle(state, origin) is { } obstacle)
        {
            return obstacle;
        }

        if (origin.ReshapeFailedUnixMs != 0 && state.ClockUnixMs - origin.ReshapeFailedUnixMs < FailureCooldownMs)
        {
            return MessageCode.ReshapeFailedLately.With(origin.Id, (state.ClockUnixMs - origin.ReshapeFailedUnixMs) / 1_000);
        }

        foreach (var id in origin.Replicas)
        {
            if (!state.IsLive(origin, id))
            {
                return MessageCode.ReplicaOfShardSilent.With(origin.Id, id);
            }

            if (state.FindWorker(id) is not { } worker || !worker.Capabilities.Contains(WorkerCapability.Split))
            {
                return MessageCode.WorkerCannotSplit.With(id, origin.Id, WorkerCapability.Split);
            }

            // A new shard begins to copy data as soon as it starts. If one of its replicas starts late, that replica
            // needs a full snapshot to get the data that it missed.
            if (CopyProof.IsRequired(state) && !worker.HasFullSnapshots)
            {
                return MessageCode.WorkerCannotSplit.With(id, origin.Id, WorkerCapability.FullSnapshots);
            }

            // Every replica of the old shard must be proven, because the new shards may copy from any of them. The
            // old shard is deleted afterwards, so any vectors that were not copied would be lost.
            if (!state.GetReplica(origin, id).IsProven)
            {
                return MessageCode.ReplicaMightLackVectors.With(id, origin.Id);
            }
        }

        return origin.Replicas.Length == origin.ReplicationFactor
            ? null
            : MessageCode.ReplicasWantedFirst.With(origin.Id, origin.Replicas.Length, origin.ReplicationFactor); // The replica count must be corrected first.
    }

    private static CodedMessage? FindRangeObstacle(IPlacementState state, ReshapeStart start)
    {
        var first = state.FindShard(start.Origins[0])!;
        if (state.FindCollection(first.Collection) is not { } collection || !collection.Routes.ShardIds.Contains(first.Id))
        {
            return MessageCode.ShardServesNoKeys.With(first.Id);
        }

        if (start.Kind == ReshapeKind.Merge)
        {
            var second = state.FindShard(start.Origins[1])!;
            var areNeighbours = second.Collection == first.Collection
                && first.Range.End != ulong.MaxValue
                && second.Range.Start == first.Range.End + 1;
            return areNeighbours ? null : MessageCode.ShardsNotNeighbours.With(first.Id, second.Id);
        }

        if (first.Range.Start == first.Range.End)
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
            // HostsOfId names a shard that is not part of this split or merge.
            return MessageCode.ShardNoOrigin.With(start.HostsOfId);
        }

        var hostingOrigin = context.State.FindShard(start.HostsOfId)!;
        var successorCount = start.Kind == ReshapeKind.Split ? 2 : 1;
        foreach (var id in hostingOrigin.Replicas)
        {
            var request = new PlacementRequest(context, context.State.FindWorker(id)!);
            if (!context.HasRoomInAssignmentList(request.Worker, hostingOrigin, successorCount))
            {
                // The worker's assignment list has no room for the new shards.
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
