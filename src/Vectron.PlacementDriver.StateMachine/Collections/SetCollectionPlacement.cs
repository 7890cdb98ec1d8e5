using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>
/// Sets a collection's replication factor and placement rules. Replicas that violate the new rules will be moved.
/// Rejected with <see cref="RejectionReason.NotFound"/> if the collection does not exist.
/// </summary>
/// <param name="Name">The collection.</param>
/// <param name="ReplicationFactor">Replicas per shard: 1 to 7, and odd unless forced.</param>
/// <param name="Placement">
/// The rules for where the replicas may be placed. Without a pool, the collection stays in its own.
/// </param>
/// <param name="Forced">
/// Whether to accept an even factor. An even factor tolerates no more failures than the next lower odd factor, but
/// its majority needs one more vote.
/// </param>
public sealed record SetCollectionPlacement(
    string Name, int ReplicationFactor, CollectionPlacement Placement, bool Forced) : Command
{
    /// <summary>
    /// True to remove the replicas beyond the replication factor without a scrub, even if vectors are lost. The
    /// permission ends when these replicas are gone, or when a later command omits it.
    /// </summary>
    /// <remarks>Use null instead of false. Earlier feature levels do not know this property at all.</remarks>
    public bool? AcceptsLoss { get; init; }

    /// <summary>
    /// The rules to change; null for all. The command's values for the other rules are ignored, because another command
    /// may have changed those since they were read.
    /// </summary>
    public NamedRules? Only { get; init; }

    /// <inheritdoc/>
    /// <summary>True to change the pool even if <see cref="PoolGuard"/> objects; otherwise null.</summary>
    public bool? ForcesPool { get; init; }

    /// <summary>The rules that the command gives a collection.</summary>
    public CollectionPlacement GetRules(Collection collection)
    {
        var lists = Only?.Merge(Placement, collection.Placement) ?? Placement;
        return (lists with { Pool = Placement.Pool ?? collection.Placement.Pool }).Normalize();
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel()
    {
        if (Placement.Pool is not null || ForcesPool is not null)
        {
            return Level14.Pools;
        }

        if (Only is not null)
        {
            return Level12.PartialRuleChanges;
        }

        return AcceptsLoss is null ? base.GetRequiredFeatureLevel() : Level5.CopyReasons;
    }

    /// <inheritdoc/>
    public override string? Validate() =>
        CollectionRule.ValidateCollectionName(Name)
        ?? CollectionRule.ValidateReplicationFactor(ReplicationFactor, Forced)
        ?? Placement.Validate();

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindCollection(Name) is not { } collection)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, CollectionRule.CreateNotFoundMessage(Name));
        }

        var factor = Only is { ReplicationFactor: false } ? collection.ReplicationFactor : ReplicationFactor;
        var placement = GetRules(collection);
        if (placement.Pool != collection.Placement.Pool)
        {
            var refusal = PoolGuard.FindUnknownPool(draft, placement.Pool)
                ?? (ForcesPool == true ? null : PoolGuard.FindHarmOfMoving(draft, collection, placement, factor));
            if (refusal is { } reason)
            {
                return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, reason);
            }

            collection = SetPool(draft, collection, placement.Pool);
        }

        if (collection.ReplicationFactor != factor || collection.Placement != placement)
        {
            SetFactorAndRules(draft, collection, factor, placement);
        }

        // This comes second, because the new factor decides which shards have a surplus.
        SetAcceptsLoss(draft, collection, factor, acceptsLoss: AcceptsLoss == true);
        return CommandOutcome.Accepted();
    }

    private Collection SetPool(PlacementDraft draft, Collection collection, string? pool)
    {
        var changed = collection with { Placement = collection.Placement with { Pool = pool } };
        draft.Put(changed);
        draft.AddHistoryEntry(
            HistorySubject.Collection,
            MessageCode.CollectionChangedPool.With(Name, PoolName.Of(collection.Placement.Pool), PoolName.Of(pool)),
            collection: Name);
        return changed;
    }

    private void SetFactorAndRules(
        PlacementDraft draft, Collection collection, int factor, CollectionPlacement placement)
    {
        draft.Put(collection with { ReplicationFactor = factor, Placement = placement });
        foreach (var id in collection.Routes.ShardIds)
        {
            if (draft.FindShard(id) is { } shard && shard.ReplicationFactor != factor)
            {
                // Scrubs from before this change cannot justify the removal of a surplus replica.
                var withNewFactor = shard with { ReplicationFactor = factor, IsSurplusFromMove = null };
                draft.Put(draft.CopyRules.RequireNewScrub(draft, withNewFactor));
            }
        }

        draft.AddHistoryEntry(
            HistorySubject.Collection,
            MessageCode.CollectionPlacementSet.With(
                Name,
                factor,
                Describe(MessageCode.PlacementWithCapabilities, placement.RequiredCapabilities),
                Describe(MessageCode.PlacementInZones, placement.UseZones),
                Describe(MessageCode.PlacementNotInZones, placement.AvoidZones)),
            collection: Name);
    }

    private void SetAcceptsLoss(PlacementDraft draft, Collection collection, int factor, bool acceptsLoss)
    {
        var updatedShardCount = 0;
        foreach (var id in collection.Routes.ShardIds)
        {
            if (draft.FindShard(id) is not { } shard)
            {
                continue;
            }

            var hasSurplus = shard.Replicas.Length > factor;
            var acceptedLossBefore = shard.Surplus is { AcceptsLoss: true };
            if (hasSurplus && acceptsLoss != acceptedLossBefore)
            {
                draft.Put(draft.CopyRules.WithSurplusConditions(draft, shard, acceptsLoss));
                updatedShardCount++;
            }
        }

        if (updatedShardCount > 0)
        {
            var code = acceptsLoss ? MessageCode.LossAccepted : MessageCode.LossNoLongerAccepted;
            var message = code.With(Name, updatedShardCount);
            draft.AddHistoryEntry(HistorySubject.Collection, message, collection: Name);
        }
    }

    private static CodedMessage Describe(MessageCode code, ImmutableArray<string> values) =>
        values.IsEmpty ? CodedMessage.Empty : code.With(values);
}
