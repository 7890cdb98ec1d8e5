using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Shards;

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

    /// <inheritdoc/>
    public override bool MayCreateShards() => true;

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
            if (draft.FindShard(id) is not { } shard)
            {
                continue;
            }

            var isReplaceable = ShardBootstrap.FindObstacle(draft, shard) is null;
            if (!isReplaceable)
            {
                continue;
            }

            // Shard ids must fit in 32 bits.
            var hasFreeShardId = draft.NextShardId <= uint.MaxValue;
            if (hasFreeShardId && draft.FindCollection(shard.Collection) is { } collection)
            {
                Replace(draft, shard, collection, eligible);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static void Replace(PlacementDraft draft, Shard oldShard, Collection collection, EligibleWorkers eligible)
    {
        var candidates = ChooseCandidates(draft, oldShard, collection, eligible);
        var placement = PlaceReplicas(draft, oldShard, collection, candidates);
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
        draft.MarkHostListsChanged(newShard, requiresAction: true);
        draft.Put(collection with { Routes = ReplaceRoute(draft, collection.Routes, oldShard.Id, newShard.Id) });
        ShardRetirement.Start(draft, oldShard);
        draft.AddHistoryEntry(
            HistorySubject.Move,
            MessageCode.UnledShardReplaced.With(oldShard.Id, newShard.Id),
            shardId: oldShard.Id,
            collection: oldShard.Collection);
    }

    private static ImmutableArray<Worker> ChooseCandidates(
        PlacementDraft draft, Shard oldShard, Collection collection, EligibleWorkers eligible)
    {
        var candidates = PreferWorkersAllowedByRules(draft, collection, eligible);
        candidates = AvoidWorkersThatFailedToStart(draft, oldShard, candidates);

        // As for any new shard, avoid suspect and unstable workers if there are enough others.
        return InitialWorkers.Choose(draft, candidates, collection.Placement, oldShard.ReplicationFactor);
    }

    private static ImmutableArray<Worker> PreferWorkersAllowedByRules(
        PlacementDraft draft, Collection collection, EligibleWorkers eligible)
    {
        var allowedWorkers = draft.FeatureLevel >= Level3.CollectionOptions
            ? collection.Placement.Filter(eligible.Workers)
            : eligible.Workers;
        var wholePool = CollectionPlacement.InPool(collection.Placement.Pool);
        return allowedWorkers.IsEmpty ? wholePool.Filter(eligible.Workers) : allowedWorkers;
    }

    // Workers that failed to start the old shard hold few shards and would be chosen first, but might fail again.
    private static ImmutableArray<Worker> AvoidWorkersThatFailedToStart(
        PlacementDraft draft, Shard oldShard, ImmutableArray<Worker> candidates)
    {
        var others = candidates.RemoveAll(worker => ShardBootstrap.HasMissedStartDeadline(draft, oldShard, worker));
        return others.Length >= oldShard.ReplicationFactor ? others : candidates;
    }

    private static ReplicaSet PlaceReplicas(
        PlacementDraft draft, Shard oldShard, Collection collection, ImmutableArray<Worker> candidates)
    {
        var siblings = collection.Routes.ShardIds.Where(id => id != oldShard.Id).Select(id => draft.FindShard(id)!);
        var replicaSets = ReplicaPlacer.Place(
            candidates,
            shardCount: 1,
            oldShard.ReplicationFactor,
            draft.FindShard,
            MovesInFlight.Of(draft).GetProjectedReplicaCount,
            draft.FeatureLevel,
            draft.AllWorkers,
            [.. siblings]);
        return replicaSets[0];
    }

    private static RouteTable ReplaceRoute(PlacementDraft draft, RouteTable routes, ulong oldShardId, ulong newShardId)
    {
        var shardIds = routes.ShardIds.Select(id => id == oldShardId ? newShardId : id);
        return RouteTable.Create(shardIds.Select(id => (id, draft.FindShard(id)!.Range)));
    }
}
