using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Replaces shards that hold no data and can never elect a leader. Each shard is checked again, and replaced by a new
/// shard for the same keys on other workers. Rejected with <see cref="RejectionReason.FailedPrecondition"/> if no
/// worker is eligible or the cluster is frozen.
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
            return freeze.Refuse(MessageCode.ShardsNotReplaced.With());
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
                && draft.NextShardId <= uint.MaxValue)
            {
                Replace(draft, shard, collection, eligible);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static void Replace(PlacementDraft draft, Shard lost, Collection collection, EligibleWorkers eligible)
    {
        var suitable = draft.FeatureLevel >= FeatureLevels.CollectionOptions && collection.Placement.Filter(eligible.Workers) is { IsEmpty: false } allowed
            ? allowed
            : eligible.Workers;

        // Avoid workers that failed to start the old shard. They hold few shards and would be chosen first, but might
        // fail again.
        var workersWithoutFailure = suitable.RemoveAll(worker => ShardBootstrap.IsIdle(draft, lost.Id, worker));
        var workers = workersWithoutFailure.Length >= lost.ReplicationFactor ? workersWithoutFailure : suitable;
        workers = SteadyDecider.PreferSteadyWorkers(draft, workers, lost.ReplicationFactor);
        var set = ReplicaPlacer.Place(
            workers, 1, lost.ReplicationFactor, draft.FindShard, MovesInFlight.Of(draft).ReplicasOf, draft.FeatureLevel)[0];
        var shard = new Shard
        {
            Id = draft.AllocateShardId(),
            Collection = lost.Collection,
            Dimension = lost.Dimension,
            Distance = lost.Distance,
            Range = lost.Range,
            Epoch = 1,
            ReplicationFactor = lost.ReplicationFactor,
            Replicas = set.Replicas,
            BootstrapMembers = set.Replicas,
            PlacementReason = draft.Keep(set.Reason),
        };
        draft.Put(shard);
        draft.MarkListsChanged(shard, instructions: true);
        draft.Put(collection with
        {
            Routes = RouteTable.Create(collection.Routes.ShardIds.Select(
                id => id == lost.Id ? (shard.Id, shard.Range) : (id, draft.FindShard(id)!.Range))),
        });
        ShardRetirement.Start(draft, lost);
        draft.Note(
            HistorySubject.Move,
            MessageCode.UnledShardReplaced.With(lost.Id, shard.Id),
            shardId: lost.Id,
            collection: lost.Collection);
    }
}
