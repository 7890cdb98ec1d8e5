using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Replaces shards that hold no data and can never elect a leader. Each shard is checked again when the command is
/// applied. If the shard still meets these conditions, a new shard on other workers takes over its key range. The
/// command is rejected with <see cref="RejectionReason.FailedPrecondition"/> if no worker is eligible or the cluster is
/// frozen.
/// </summary>
/// <param name="ShardIds">The shards.</param>
public sealed record ReplaceUnledShards(ImmutableArray<ulong> ShardIds) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => ShardIds.IsDefault ? "the list of shards is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.ShardsNotReplaced.With());
        }

        var eligible = EligibleWorkers.Of(draft);
        if (eligible.Workers.IsEmpty)
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition,
                MessageCode.NoWorkerForShards.With(eligible.ExplainIneligible()));
        }

        foreach (var id in ShardIds)
        {
            if (draft.FindShard(id) is { } shard
                && ShardBootstrap.FindObstacle(draft, shard) is null
                && draft.FindCollection(shard.Collection) is { } collection
                && draft.NextShardId <= uint.MaxValue) // Shard ids must fit in 32 bits.
            {
                Replace(draft, shard, collection, eligible);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static void Replace(PlacementDraft draft, Shard oldShard, Collection collection, EligibleWorkers eligible)
    {
        var allowedWorkers = draft.FeatureLevel >= FeatureLevels.CollectionOptions
            ? collection.Placement.Filter(eligible.Workers)
            : eligible.Workers;
        // If the collection's rules allow no eligible worker, all eligible workers are candidates.
        var suitableWorkers = allowedWorkers.IsEmpty ? eligible.Workers : allowedWorkers;

        // Avoid workers that failed to start the old shard. They hold few shards and would be chosen first, but might
        // fail again.
        var workersWithoutFailure = suitableWorkers.RemoveAll(worker => ShardBootstrap.HasMissedStartDeadline(draft, oldShard, worker));
        var workers = workersWithoutFailure.Length >= oldShard.ReplicationFactor ? workersWithoutFailure : suitableWorkers;
        workers = InitialWorkers.Choose(draft, workers, collection.Placement, oldShard.ReplicationFactor);
        var placement = ReplicaPlacer.Place(
            workers,
            shardCount: 1,
            oldShard.ReplicationFactor,
            draft.FindShard,
            MovesInFlight.Of(draft).GetProjectedReplicaCount,
            draft.FeatureLevel,
            draft.AllWorkers,
            siblings: [.. collection.Routes.ShardIds.Where(id => id != oldShard.Id).Select(id => draft.FindShard(id)!)])[0];
        var newShard = new Shard
        {
            Id = draft.AllocateShardId(),
            Collection = oldShard.Collection,
            Dimension = oldShard.Dimension,
            Distance = oldShard.Distance,
            Range = oldShard.Range,
            Epoch = 1,
            ReplicationFactor = oldShard.ReplicationFactor,
            Replicas = placement.Replicas,
            BootstrapMembers = placement.Replicas,
            PlacementReason = draft.ToStoredForm(placement.Reason),
        };
        draft.Put(newShard);
        draft.MarkListsChanged(newShard, requiresAction: true);
        draft.Put(collection with
        {
            Routes = RouteTable.Create(collection.Routes.ShardIds.Select(
                id => id == oldShard.Id ? (newShard.Id, newShard.Range) : (id, draft.FindShard(id)!.Range))),
        });
        ShardRetirement.Start(draft, oldShard);

        // Record that the old shard was replaced because it never had a leader.
        draft.AddHistoryEntry(
            HistorySubject.Move,
            MessageCode.UnledShardReplaced.With(oldShard.Id, newShard.Id),
            shardId: oldShard.Id,
            collection: oldShard.Collection);
    }
}
