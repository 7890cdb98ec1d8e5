using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Takeover;

/// <summary>
/// Fills an empty cluster with the workers and collections of another driver, so that running workers keep their ids
/// and their data. Epochs and id counters are raised above anything that the other driver may still assign. Scheduling
/// is paused; an operator resumes scheduling once the workers have switched over.
/// </summary>
/// <remarks>
/// <para>An import arrives in parts, because messages and log entries are limited in size. The cluster is frozen from
/// the first part to the last, so no worker acts on half an import. The first part of a new import replaces any
/// interrupted import.</para> <para>Rejected with <see cref="RejectionReason.FailedPrecondition"/> if the cluster is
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

    /// <inheritdoc/>
    public override string? Validate() => ImportRule.Validate(this);

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes()
        + (BytesPerItem * (Workers.Length + Rerankers.Length + Collections.Sum(collection => 1 + collection.Shards.Length)));

    /// <summary>Explains why a state cannot accept this part.</summary>
    /// <returns>The reason; null if the state can accept the part.</returns>
    public string? FindObstacle(PlacementSnapshot state) => ImportCheck.FindRejection(new PlacementDraft(state, state.ClockUnixMs), this)?.Message;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (ImportCheck.FindRejection(draft, this) is { } rejection)
        {
            return rejection;
        }

        if (Part == 0)
        {
            draft.Clear();
        }

        foreach (var worker in Workers)
        {
            draft.PutAndIndex(ToWorker(worker, draft.ClockUnixMs));
        }

        foreach (var reranker in Rerankers.Where(each => !RestoreRule.IsRerankerIdTaken(draft, each.Id)))
        {
            draft.Put(ToReranker(reranker, draft.ClockUnixMs));
        }

        foreach (var collection in Collections)
        {
            AddCollection(draft, collection);
        }

        if (Part + 1 == Parts)
        {
            Finish(draft);
        }
        else
        {
            draft.SetFreeze(new ClusterFreeze
            {
                SinceUnixMs = draft.Freeze?.SinceUnixMs ?? draft.ClockUnixMs,
                Reason = draft.ToStoredForm(MessageCode.ImportUnderWay.With(Source, Part + 1, Parts)),
                Import = new ImportProgress(ImportId, Source, NextPart: Part + 1, Parts),
            });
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
            // From the level CopyReasons on, a shard has a record for each distrusted copy. At earlier levels it lists
            // the trusted copies instead. If completeIds is null, all copies are trusted and nothing is stored.
            var completeIds = draft.FeatureLevel >= FeatureLevels.CompleteCopies ? FindCompleteCopies(imported) : null;
            var usesCopyRecords = draft.FeatureLevel >= FeatureLevels.CopyReasons;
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
                CopyRecords = usesCopyRecords && completeIds is { } ids ? RecordOthersAsLate(imported, ids) : null,
                CompleteCopies = usesCopyRecords ? null : completeIds,
                ProvenCopies =
                    !usesCopyRecords && draft.FeatureLevel >= FeatureLevels.ProvenRemovals ? completeIds : null,
                LeaderId = imported.LeaderId,
                PlacementReason = reason,
            };
            draft.Put(shard);
            draft.MarkListsChanged(shard, requiresAction: true);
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

    // The other driver starts a shard at epoch 1, increments the epoch for each membership change, and lists new
    // members last. A new member might hold no vectors, so only the original members count as complete. If a shard has
    // a single replica, that replica always counts as complete. Returns null if all replicas are complete.
    private static ImmutableArray<ulong>? FindCompleteCopies(ImportedShard shard)
    {
        if (shard.Epoch <= 1 || shard.Replicas.Length == 1)
        {
            return null;
        }

        var newMemberCount = (int)Math.Min(shard.Epoch - 1, (ulong)shard.Replicas.Length);
        return [.. shard.Replicas.Take(shard.Replicas.Length - newMemberCount).Order()];
    }

    private static ImmutableArray<CopyRecord> RecordOthersAsLate(
        ImportedShard shard, ImmutableArray<ulong> completeIds) =>
        [.. shard.Replicas.Except(completeIds).Order().Select(id => new CopyRecord(id, CopyReason.Late, Revision: 0))];

    private void Finish(PlacementDraft draft)
    {
        draft.RaiseCountersAfterImport(IdAndEpochMargin, AssignmentsEpochMargin); // This also ends the freeze.

        // Pause all scheduling. The stored reason tells the operator to resume it once all workers use this driver.
        var pauses = Enum.GetValues<SchedulingKind>().Select(kind =>
            draft.Pauses.FirstOrDefault(pause => pause.Kind == kind)
            ?? new SchedulingPause(kind, draft.ClockUnixMs, draft.ToStoredForm(MessageCode.ImportedResumeLater.With(Source))));
        draft.SetPauses([.. pauses]);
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
}
