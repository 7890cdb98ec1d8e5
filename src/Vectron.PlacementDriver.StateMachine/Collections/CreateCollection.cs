using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>
/// Creates a collection and places its shards. Rejected with <see cref="RejectionReason.AlreadyExists"/> if the name is
/// taken, with <see cref="RejectionReason.FailedPrecondition"/> if the cluster is frozen or too few workers can serve
/// the collection, and with <see cref="RejectionReason.LimitReached"/> if a limit would be exceeded.
/// </summary>
public sealed record CreateCollection(string Name, int Dimension, Distance Distance) : Command
{
    /// <summary>
    /// The operator's options. If null, the cluster's settings apply, and shards get fewer replicas when the cluster
    /// has too few workers.
    /// </summary>
    public CollectionOptions? Options { get; init; }

    /// <summary>
    /// The id of the first shard, if this is the cluster's first collection. If null, that id follows from the
    /// cluster's random id.
    /// </summary>
    public ulong? FirstShardId { get; init; }

    /// <inheritdoc/>
    public override string? Validate() =>
        CollectionRule.ValidateCollectionName(Name)
        ?? CollectionRule.ValidateDimension(Dimension)
        ?? ValidateDistance()
        ?? FirstShardIdRule.Validate(FirstShardId)
        ?? Options?.Validate();

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => this switch
    {
        { Options.Placement.Pool: not null } => Level14.Pools,
        { FirstShardId: not null } => Level12.DistinctShardIds,
        { Options: not null } => Level3.CollectionOptions,
        _ => FeatureLevels.First,
    };

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        if (Options is null)
        {
            return base.EstimateBytes();
        }

        const int BytesPerCharacter = 3, SeparatorLength = 1;
        var rules = Options.Placement;
        var names = rules.RequiredCapabilities.Concat(rules.UseZones).Concat(rules.AvoidZones);
        var characterCount = names.Sum(name => name.Length + SeparatorLength);
        return base.EstimateBytes() + (BytesPerCharacter * characterCount);
    }

    /// <inheritdoc/>
    public override bool IsLowPriority() => true;

    /// <inheritdoc/>
    public override bool MayCreateShards() => true;

    /// <summary>The most replicas that the command creates in a cluster with this state's settings.</summary>
    public long CountReplicas(IPlacementState state) => (long)GetShardCount(state) * GetReplicationFactor(state);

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

        if (PoolGuard.FindUnknownPool(draft, GetRequestedRules().Pool) is { } unknownPool)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, unknownPool);
        }

        if (FindExceededLimit(draft) is { } limit)
        {
            return CommandOutcome.Rejected(RejectionReason.LimitReached, limit);
        }

        if (DotRule.FindRefusal(draft, this, GetRequestedRules(), GetReplicationFactor(draft)) is { } noDot)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, noDot);
        }

        var eligible = EligibleWorkers.Of(draft);
        var candidates = ChooseCandidates(draft, eligible);
        if (FindWorkerShortage(draft, eligible, candidates) is { } shortage)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, shortage);
        }

        var replicaSets = PlaceReplicas(draft, candidates);
        if (FindTooLongList(draft, replicaSets) is { } tooLongList)
        {
            return CommandOutcome.Rejected(RejectionReason.LimitReached, tooLongList);
        }

        LostStateEvidence.PrepareForCollection(draft, FirstShardId);
        Create(draft, replicaSets);
        return CommandOutcome.Accepted();
    }

    private string? ValidateDistance() => Enum.IsDefined(Distance) ? null : $"distance must be {DistanceName.Allowed}";

    // In the options, a shard count or replication factor of 0 stands for the cluster's setting.
    private int? GetChosenShardCount() => Options is { Shards: > 0 } ? Options.Shards : null;

    private int GetShardCount(IPlacementState state) => GetChosenShardCount() ?? state.Settings.ShardsPerCollection;

    private int GetReplicationFactor(IPlacementState state) =>
        Options is { ReplicationFactor: > 0 } ? Options.ReplicationFactor : state.Settings.ReplicationFactor;

    private CollectionPlacement GetRequestedRules() => Options is { Placement: var rules }
        ? rules with { Pool = PoolName.ToStored(rules.Pool) }
        : CollectionPlacement.Default;

    private CollectionPlacement GetRules(IPlacementState state) =>
        DotRule.AddRequirement(state, Distance, GetRequestedRules());

    private CodedMessage? FindExceededLimit(PlacementDraft draft)
    {
        var settings = draft.Settings;
        var shardCount = GetShardCount(draft);
        if (draft.CollectionCount >= settings.MaxCollections)
        {
            return MessageCode.TooManyCollections.With(draft.CollectionCount, settings.MaxCollections);
        }

        if (draft.ShardCount + shardCount > settings.MaxShards)
        {
            return MessageCode.TooManyShardsForCollection.With(draft.ShardCount, shardCount, settings.MaxShards);
        }

        if (AnswerLimit.FindRefusalOfCollection(draft, Name) is { } tooLongList)
        {
            return tooLongList;
        }

        // Shard ids must fit in 32 bits, because two messages of the wire protocol store them in 32-bit fields.
        var lastShardId = draft.NextShardId + (uint)shardCount - 1;
        return lastShardId > uint.MaxValue ? MessageCode.ShardIdsUsedUp.With((ulong)uint.MaxValue) : null;
    }

    // The candidates are the workers that may get the replicas.
    private ImmutableArray<Worker> ChooseCandidates(PlacementDraft draft, EligibleWorkers eligible)
    {
        var rules = GetRules(draft);
        var matchingWorkers = rules.Filter(eligible.Workers);

        // If too few workers match, this adds others. So a candidate need not be eligible.
        return InitialWorkers.Choose(draft, matchingWorkers, rules, GetReplicationFactor(draft));
    }

    private CodedMessage? FindWorkerShortage(
        PlacementDraft draft, EligibleWorkers eligible, ImmutableArray<Worker> candidates)
    {
        var hasNoWorkerAtAll = eligible.Workers.IsEmpty && candidates.IsEmpty;
        if (hasNoWorkerAtAll)
        {
            return MessageCode.NoWorkerForCollection.With(Name, eligible.ExplainIneligible());
        }

        var factor = GetReplicationFactor(draft);
        var isForced = Options is { Forced: true };
        if (!isForced && AbsentWorkerRule.FindRefusal(draft, Name, GetRules(draft), factor, candidates) is { } absence)
        {
            return absence;
        }

        // A replica that is added later might not receive the vectors that have been written by then. So a request must
        // find a worker for every replica now, unless it is forced or has no options.
        var requiresFullFactor = Options is { Forced: false };
        if (candidates.IsEmpty || (requiresFullFactor && candidates.Length < factor))
        {
            return MessageCode.TooFewWorkersForCollection.With(
                Name, factor, candidates.Length, eligible.Workers.Length);
        }

        return null;
    }

    // A worker whose location has just changed still counts at its former (settled) location, because the change may
    // be a mistake.
    private ImmutableArray<ReplicaSet> PlaceReplicas(PlacementDraft draft, ImmutableArray<Worker> candidates) =>
        ReplicaPlacer.Place(
            [.. candidates.Select(worker => WorkerChange.AtSettledLocation(draft, worker))],
            GetShardCount(draft),
            GetReplicationFactor(draft),
            draft.FindShard,
            MovesInFlight.Of(draft).GetProjectedReplicaCount,
            draft.FeatureLevel,
            draft.AllWorkers);

    private CodedMessage? FindTooLongList(PlacementDraft draft, ImmutableArray<ReplicaSet> replicaSets)
    {
        if (draft.FeatureLevel < Level2.AssignmentListSizeLimit)
        {
            return null;
        }

        var replicas = replicaSets.Select(set => set.Replicas);
        if (AssignmentListSize.FindSearchOnlyWorkerOverLimit(draft, Name, replicas) is { } searchOnly)
        {
            return MessageCode.SearchOnlyListFull.With(Name, searchOnly.Id, draft.ShardCount);
        }

        var worker = draft.FeatureLevel >= Level13.CountedLists
            ? ListRoom.FindWorkerOverLimit(draft, SketchShards(draft, replicaSets))
            : AssignmentListSize.FindWorkerOverLimit(draft, Name, replicaSets);
        return worker is null ? null : MessageCode.ListTooLong.With(Name, worker.Id, worker.Shards.Count);
    }

    // The shards have no ids yet, so they are measured with the longest.
    private IEnumerable<Shard> SketchShards(PlacementDraft draft, ImmutableArray<ReplicaSet> replicaSets) =>
        KeyRange.SplitWhole(replicaSets.Length)
            .Zip(replicaSets, (range, replicaSet) => CreateShard(uint.MaxValue, range, replicaSet, draft));

    private void Create(PlacementDraft draft, ImmutableArray<ReplicaSet> replicaSets)
    {
        var ranges = KeyRange.SplitWhole(replicaSets.Length);
        var shards = new Shard[ranges.Length];
        for (var i = 0; i < ranges.Length; i++)
        {
            shards[i] = CreateShard(draft.AllocateShardId(), ranges[i], replicaSets[i], draft);
            draft.MarkHostListsChanged(shards[i], requiresAction: true);
        }

        draft.PutNew(shards);
        var routes = Array.ConvertAll(shards, shard => (ShardId: shard.Id, shard.Range));
        var placement = GetRules(draft).Normalize();
        draft.Put(new Collection
        {
            Name = Name,
            Dimension = Dimension,
            Distance = Distance,
            ReplicationFactor = GetReplicationFactor(draft),
            Placement = placement,
            ChosenShards = GetChosenShardCount(),
            IsDeleteProtected = Options is { DeleteProtected: true },
            Routes = RouteTable.Create(routes),
            CreatedUnixMs = draft.ClockUnixMs,
        });
        var creation = routes is [var only] && draft.FeatureLevel >= Level14.DetailedHistory
            ? MessageCode.CollectionCreatedWithOneShard.With(Name, only.ShardId)
            : MessageCode.CollectionCreated.With(Name, ranges.Length, routes[0].ShardId, routes[^1].ShardId);
        draft.AddHistoryEntry(HistorySubject.Collection, creation, collection: Name);
        if (placement.Pool is { } pool)
        {
            var message = MessageCode.CollectionBeganInPool.With(Name, pool);
            draft.AddHistoryEntry(HistorySubject.Collection, message, collection: Name);
        }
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
