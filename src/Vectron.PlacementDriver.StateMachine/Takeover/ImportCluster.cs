using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>
/// Fills an empty cluster with the workers and collections of another driver, so that running workers keep their ids
/// and their data. Epochs and id counters are raised above anything that the other driver may still assign. Scheduling
/// is paused; an operator resumes scheduling once the workers have switched over.
/// </summary>
/// <remarks>
/// <para>An import arrives in parts, because messages and log entries are limited in size. The cluster is frozen from
/// the first part to the last, so no worker acts on half an import.</para>
/// <para>Rejected with <see cref="RejectionReason.FailedPrecondition"/> if the cluster is
/// not empty, or the part is out of order or contradicts an earlier part. Rejected with
/// <see cref="RejectionReason.LimitReached"/> if the import exceeds the cluster's limits.</para>
/// </remarks>
/// <param name="ImportId">The id shared by all parts of one import: 32 lower-case hex digits.</param>
/// <param name="Source">The name of the other driver, for messages.</param>
/// <param name="Part">The zero-based index of this part.</param>
/// <param name="Parts">The total number of parts.</param>
/// <param name="Workers">
/// The workers of this part. A worker must be in the same part as its shards, or in an earlier part.
/// </param>
/// <param name="Rerankers">The rerankers of this part.</param>
/// <param name="Collections">The collections of this part, each with all its shards.</param>
public sealed record ImportCluster(
    string ImportId,
    string Source,
    int Part,
    int Parts,
    ImmutableArray<ImportedWorker> Workers,
    ImmutableArray<ImportedReranker> Rerankers,
    ImmutableArray<ImportedCollection> Collections) : Command
{
    /// <summary>
    /// The amount by which id counters and shard epochs are raised. It is so large that the other driver cannot catch
    /// up during the switchover.
    /// </summary>
    public const ulong IdAndEpochMargin = EpochBump.Increment;

    // A generous size estimate for one item, assuming addresses, names and replica lists of typical length.
    private const int BytesPerItem = 512;

    // The other driver does not reveal its assignments epoch, so the margin must exceed any value that its epoch could
    // have reached.
    private const ulong AssignmentsEpochMargin = 1UL << 40;

    /// <summary>
    /// True if a shard may exceed its replication factor by the members that the other driver added later. They are
    /// then removed like any surplus replica.
    /// </summary>
    /// <remarks>Use null instead of false. Earlier feature levels do not know this property at all.</remarks>
    public bool? AllowsExtraReplicas { get; init; }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        AllowsExtraReplicas is null ? base.GetRequiredFeatureLevel() : Level8.ImportedExtras;

    /// <inheritdoc/>
    public override string? Validate() => ImportRule.Validate(this);

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        var shardCount = Collections.Sum(collection => collection.Shards.Length);
        var itemCount = Workers.Length + Rerankers.Length + Collections.Length + shardCount;
        return base.EstimateBytes() + (BytesPerItem * itemCount);
    }

    /// <summary>Explains why a state cannot accept this part.</summary>
    /// <returns>The reason; null if the state can accept the part.</returns>
    public string? FindObstacle(PlacementSnapshot state)
    {
        var draft = new PlacementDraft(state, state.ClockUnixMs);
        return ImportCheck.FindRejection(draft, this)?.Message;
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (ImportCheck.FindRejection(draft, this) is { } rejection)
        {
            return rejection;
        }

        if (Part == 0)
        {
            // Remove whatever an interrupted import has left, and any rerankers that registered before the import.
            draft.ClearButKeepCounters();
        }

        foreach (var worker in Workers)
        {
            draft.PutAndIndex(draft.WithPool(ToWorker(worker, draft.ClockUnixMs)));
        }

        foreach (var reranker in Rerankers)
        {
            if (RerankerIdCollision.Exists(draft, reranker.Id))
            {
                // This cluster gave the same id to another reranker before the import. Both will register again.
                continue;
            }

            draft.Put(ToReranker(reranker, draft.ClockUnixMs));
        }

        foreach (var collection in Collections)
        {
            AddCollection(draft, collection);
        }

        var isLastPart = Part + 1 == Parts;
        if (isLastPart)
        {
            Finish(draft);
        }
        else
        {
            FreezeUntilNextPart(draft);
        }

        return CommandOutcome.Accepted();
    }

    private static Worker ToWorker(ImportedWorker worker, long nowUnixMs) => new()
    {
        Id = worker.Id,
        GrpcAddress = worker.GrpcAddress,
        RaftAddress = worker.RaftAddress,
        Capabilities = [worker.SearchOnly ? WorkerCapability.SearchOnly : WorkerCapability.Write],
        State = WorkerState.Ready,
        Healthy = worker.Healthy,
        RegisteredUnixMs = nowUnixMs,
        LastHeartbeatUnixMs = nowUnixMs,
    };

    private static Rerankers.Reranker ToReranker(ImportedReranker reranker, long nowUnixMs) => new()
    {
        Id = reranker.Id,
        GrpcAddress = reranker.GrpcAddress,
        Healthy = true,
        RegisteredUnixMs = nowUnixMs,
        LastHeartbeatUnixMs = nowUnixMs,
    };

    private void AddCollection(PlacementDraft draft, ImportedCollection collection)
    {
        var reason = draft.ToStoredForm(MessageCode.ShardImported.With(Source));
        foreach (var imported in collection.Shards)
        {
            var shard = new Shard
            {
                Id = imported.Id,
                Collection = collection.Name,
                Dimension = collection.Dimension,
                Distance = collection.Distance,
                Range = imported.Range,
                Epoch = imported.Epoch + IdAndEpochMargin,
                ReplicationFactor = collection.ReplicationFactor,
                Replicas = imported.Replicas,
                BootstrapMembers = imported.Replicas,
                Bootstrapped = true,
                LeaderId = imported.LeaderId,
                PlacementReason = reason,
            };
            shard = GroupVerification.Require(draft, WithTrustInCopies(draft, shard, imported));
            draft.Put(shard);
            draft.MarkHostListsChanged(shard, requiresAction: true);
        }

        draft.Put(new Collection
        {
            Name = collection.Name,
            Dimension = collection.Dimension,
            Distance = collection.Distance,
            ReplicationFactor = collection.ReplicationFactor,
            Routes = RouteTable.Create(collection.Shards.Select(shard => (shard.Id, shard.Range))),
            CreatedUnixMs = draft.ClockUnixMs,
        });
    }

    private static Shard WithTrustInCopies(PlacementDraft draft, Shard shard, ImportedShard imported)
    {
        // The other driver starts a shard at epoch 1, and increments the epoch for each membership change.
        var hasOnlyOriginalMembers = imported.Epoch <= 1;
        if (hasOnlyOriginalMembers || imported.Replicas.Length == 1)
        {
            // All copies count as complete, which needs no record.
            return shard;
        }

        // A member that was added later might hold no vectors, so only the original members count as complete.
        return draft.CopyRules.WithOriginalMembers(shard, FindOriginalMembers(imported));
    }

    // The other driver lists new members last.
    private static ImmutableArray<ulong> FindOriginalMembers(ImportedShard shard) =>
        [.. shard.Replicas.SkipLast(ImportRule.CountPossiblyAddedMembers(shard)).Order()];

    private void Finish(PlacementDraft draft)
    {
        draft.RaiseCountersAfterImport(IdAndEpochMargin, AssignmentsEpochMargin);
        draft.EndFreeze();
        PauseAllScheduling(draft);
        draft.AddHistoryEntry(
            HistorySubject.Cluster,
            MessageCode.ClusterImported.With(
                Source,
                draft.WorkerCount,
                draft.RerankerCount,
                draft.CollectionCount,
                draft.ShardCount,
                IdAndEpochMargin,
                draft.NextWorkerId,
                draft.NextShardId));
    }

    private void PauseAllScheduling(PlacementDraft draft)
    {
        // The reason tells the operator to resume scheduling once all workers use this driver.
        var reason = draft.ToStoredForm(MessageCode.ImportedResumeLater.With(Source));
        var pauses = ImmutableArray.CreateBuilder<SchedulingPause>();
        foreach (var kind in Enum.GetValues<SchedulingKind>())
        {
            if (draft.Pauses.FirstOrDefault(existing => existing.Kind == kind) is { } pause)
            {
                pauses.Add(pause);
            }
            else if (kind != SchedulingKind.CopyRepair)
            {
                // The pause of repairs covers those of copies.
                pauses.Add(new SchedulingPause(kind, draft.ClockUnixMs, reason));
            }
        }

        draft.SetPauses(pauses.ToImmutable());
    }

    private void FreezeUntilNextPart(PlacementDraft draft)
    {
        var frozenSinceUnixMs = draft.Freeze?.SinceUnixMs ?? draft.ClockUnixMs;
        var receivedPartCount = Part + 1;
        draft.SetFreeze(new ClusterFreeze
        {
            SinceUnixMs = frozenSinceUnixMs,
            Reason = draft.ToStoredForm(MessageCode.ImportUnderWay.With(Source, receivedPartCount, Parts)),
            Import = new ImportProgress(ImportId, Source, NextPart: Part + 1, Parts),
        });
    }
}
