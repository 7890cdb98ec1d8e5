using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>
/// Creates a collection and places its shards. Rejected with <see cref="RejectionReason.AlreadyExists"/> if the name is
/// taken, with <see cref="RejectionReason.FailedPrecondition"/> if too few workers are eligible or the cluster is
/// frozen, and with <see cref="RejectionReason.LimitReached"/> if a limit would be exceeded.
/// </summary>
public sealed record CreateCollection(string Name, int Dimension, Distance Distance) : Command
{
    /// <summary>
    /// The operator's options. If null, the cluster's settings apply, and shards get fewer replicas when there are too
    /// few workers.
    /// </summary>
    public CollectionOptions? Options { get; init; }

    /// <inheritdoc/>
    public override string? Validate() =>
        CollectionRule.ValidateCollectionName(Name)
        ?? CollectionRule.ValidateDimension(Dimension)
        ?? (Enum.IsDefined(Distance) ? null : $"distance must be {DistanceName.Allowed}")
        ?? Options?.Validate();

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Options is null ? FeatureLevels.First : FeatureLevels.CollectionOptions;

    /// <inheritdoc/>
    /// <remarks>Allows three bytes for each character of the names in the placement rules.</remarks>
    public override int EstimateBytes() => base.EstimateBytes() + (Options is { Placement: var rules }
        ? 3 * rules.RequiredCapabilities.Concat(rules.UseZones).Concat(rules.AvoidZones).Sum(name => name.Length + 1)
        : 0);

    /// <inheritdoc/>
    public override bool IsLowPriority() => true;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindCollection(Name) is not null)
        {
            return CommandOutcome.Rejected(
                RejectionReason.AlreadyExists, MessageCode.CollectionExists.With(Name));
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.CollectionNotCreated.With(Name));
        }

        if (FindExceededLimit(draft) is { } limit)
        {
            return CommandOutcome.Rejected(RejectionReason.LimitReached, limit);
        }

        // A worker in maintenance is not eligible, but may still be chosen as suitable if there are too few others.
        var eligible = EligibleWorkers.Of(draft);
        var rules = Options?.Placement ?? CollectionPlacement.Anywhere;
        var suitable = InitialWorkers.Choose(draft, rules.Filter(eligible.Workers), rules, GetReplicationFactor(draft));
        if (eligible.Workers.IsEmpty && suitable.IsEmpty)
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition,
                MessageCode.NoWorkerForCollection.With(Name, eligible.ExplainIneligible()));
        }

        // A request with options needs a suitable worker for every replica, unless it is forced. A replica that is
        // added later might not receive the vectors that have been written by then.
        if (suitable.IsEmpty || (Options is { Forced: false } && suitable.Length < GetReplicationFactor(draft)))
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition,
                MessageCode.TooFewWorkersForCollection.With(Name, GetReplicationFactor(draft), suitable.Length, eligible.Workers.Length));
        }

        var replicaSets = ReplicaPlacer.Place(
            [.. suitable.Select(worker => WorkerChange.AtSettledLocation(draft, worker))],
            GetShardCount(draft),
            GetReplicationFactor(draft),
            draft.FindShard,
            MovesInFlight.Of(draft).GetProjectedReplicaCount,
            draft.FeatureLevel,
            draft.AllWorkers);
        if (draft.FeatureLevel >= FeatureLevels.AssignmentListSizeLimit && AssignmentListSize.FindWorkerOverLimit(draft, Name, replicaSets) is { } workerOverLimit)
        {
            return CommandOutcome.Rejected(
                RejectionReason.LimitReached, MessageCode.ListTooLong.With(Name, workerOverLimit.Id, workerOverLimit.Shards.Count));
        }

        Create(draft, replicaSets);
        return CommandOutcome.Accepted();
    }

    // In the options, a shard count or replication factor of 0 stands for the cluster's setting.
    private int GetShardCount(PlacementDraft draft) => Options?.Shards > 0 ? Options.Shards : draft.Settings.ShardsPerCollection;

    private int GetReplicationFactor(PlacementDraft draft) => Options?.ReplicationFactor > 0 ? Options.ReplicationFactor : draft.Settings.ReplicationFactor;

    private CodedMessage? FindExceededLimit(PlacementDraft draft)
    {
        var (settings, shardCount) = (draft.Settings, GetShardCount(draft));
        if (draft.CollectionCount >= settings.MaxCollections)
        {
            return MessageCode.TooManyCollections.With(draft.CollectionCount, settings.MaxCollections);
        }

        if (draft.ShardCount + shardCount > settings.MaxShards)
        {
            return MessageCode.TooManyShardsForCollection.With(draft.ShardCount, shardCount, settings.MaxShards);
        }

        // Shard ids must fit in 32 bits, because two messages of the wire protocol store them in 32-bit fields.
        return draft.NextShardId + (uint)shardCount - 1 > uint.MaxValue
            ? MessageCode.ShardIdsUsedUp.With((ulong)uint.MaxValue)
            : null;
    }

    private void Create(PlacementDraft draft, ImmutableArray<ReplicaSet> replicaSets)
    {
        var ranges = KeyRange.SplitWhole(replicaSets.Length);
        var routes = new (ulong ShardId, KeyRange Range)[ranges.Length];
        for (var i = 0; i < ranges.Length; i++)
        {
            var shard = CreateShard(draft.AllocateShardId(), ranges[i], replicaSets[i], draft);
            routes[i] = (shard.Id, shard.Range);
            draft.Put(shard);
            draft.MarkListsChanged(shard, requiresAction: true);
        }

        draft.Put(new Collection
        {
            Name = Name,
            Dimension = Dimension,
            Distance = Distance,
            ReplicationFactor = GetReplicationFactor(draft),
            Placement = Options?.Placement.Normalize() ?? CollectionPlacement.Anywhere,
            ChosenShards = Options?.Shards > 0 ? Options.Shards : null,
            IsDeleteProtected = Options?.DeleteProtected == true,
            Routes = RouteTable.Create(routes),
            CreatedUnixMs = draft.ClockUnixMs,
        });
        draft.AddHistoryEntry(
            HistorySubject.Collection,
            MessageCode.CollectionCreated.With(Name, ranges.Length, routes[0].ShardId, routes[^1].ShardId),
            collection: Name);
    }

    private Shard CreateShard(ulong id, KeyRange range, ReplicaSet replicaSet, PlacementDraft draft) => new()
    {
        Id = id,
        Collection = Name,
        Dimension = Dimension,
        Distance = Distance,
        Range = range,
        Epoch = 1,
        ReplicationFactor = GetReplicationFactor(draft),
        Replicas = replicaSet.Replicas,
        BootstrapMembers = replicaSet.Replicas,
        PlacementReason = draft.ToStoredForm(replicaSet.Reason),
    };
}
