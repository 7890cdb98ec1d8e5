using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Restoring;

namespace Vectron.PlacementDriver.Domain.Takeover;

/// <summary>Checks whether the state can accept a part of an import.</summary>
internal static class ImportCheck
{
    /// <summary>Returns a rejection; null if the part can be imported.</summary>
    public static CommandOutcome? Of(PlacementDraft draft, ImportCluster part) =>
        Refuse(FindOrderError(draft, part) ?? FindContradiction(draft, part), RejectionReason.FailedPrecondition)
        ?? Refuse(FindExceededLimit(draft, part), RejectionReason.LimitReached);

    private static CommandOutcome? Refuse(CodedMessage? message, RejectionReason reason) =>
        message is null ? null : CommandOutcome.Rejected(reason, message);

    private static CodedMessage? FindOrderError(PlacementDraft draft, ImportCluster part)
    {
        var currentImport = draft.Freeze?.Import;
        return part.Part > 0
            ? currentImport?.ImportId == part.ImportId && currentImport.NextPart == part.Part
                ? null
                : MessageCode.ImportPartNotNext.With(part.Part)
            : draft.Incoming is not null
                ? MessageCode.ImportDuringRestore.With()
            : currentImport is not null || RestoreRule.IsNew(draft)
                ? null
                : MessageCode.ImportIntoUsedCluster.With(
                    draft.WorkerCount, draft.CollectionCount, draft.NextWorkerId - 1, draft.NextShardId - 1);
    }

    // The first part replaces any earlier import, so it is not compared with the existing state.
    private static CodedMessage? FindContradiction(PlacementDraft draft, ImportCluster part)
    {
        var isFirst = part.Part == 0;
        foreach (var worker in part.Workers)
        {
            if (!isFirst && (draft.FindWorker(worker.Id) ?? draft.FindByRaftAddress(worker.RaftAddress)) is { } duplicate)
            {
                return MessageCode.ImportedWorkerTwice.With(worker.Id, worker.RaftAddress, duplicate.Id, duplicate.RaftAddress);
            }
        }

        foreach (var reranker in part.Rerankers)
        {
            if (!isFirst && (draft.FindReranker(reranker.Id) ?? draft.FindReranker(reranker.GrpcAddress)) is { } duplicate)
            {
                return MessageCode.ImportedRerankerTwice.With(reranker.Id, reranker.GrpcAddress, duplicate.Id, duplicate.GrpcAddress);
            }
        }

        var workers = part.Workers.ToImmutableSortedDictionary(worker => worker.Id, worker => worker);
        foreach (var collection in part.Collections)
        {
            if (!isFirst && draft.FindCollection(collection.Name) is not null)
            {
                return MessageCode.ImportedCollectionTwice.With(collection.Name);
            }

            foreach (var shard in collection.Shards)
            {
                if (FindContradiction(draft, shard, isFirst, workers) is { } contradiction)
                {
                    return contradiction;
                }
            }
        }

        return null;
    }

    private static CodedMessage? FindContradiction(
        PlacementDraft draft, ImportedShard shard, bool isFirst, ImmutableSortedDictionary<ulong, ImportedWorker> workers)
    {
        if (!isFirst && draft.FindShard(shard.Id) is { } duplicate)
        {
            return MessageCode.ImportedShardTwice.With(shard.Id, duplicate.Collection);
        }

        foreach (var id in shard.Replicas)
        {
            var canHoldReplica = workers.TryGetValue(id, out var worker)
                ? worker is { SearchOnly: false, Healthy: true }
                : !isFirst && draft.FindWorker(id) is { IsSearchOnly: false, Healthy: true };
            if (!canHoldReplica)
            {
                return MessageCode.ImportedReplicaWithoutWorker.With(shard.Id, id);
            }
        }

        return null;
    }

    private static CodedMessage? FindExceededLimit(PlacementDraft draft, ImportCluster part)
    {
        var isFirst = part.Part == 0;
        var workers = part.Workers.Length + (isFirst ? 0 : draft.WorkerCount);
        var collections = part.Collections.Length + (isFirst ? 0 : draft.CollectionCount);
        var shards = part.Collections.Sum(collection => collection.Shards.Length) + (isFirst ? 0 : draft.ShardCount);
        var settings = draft.Settings;
        return workers > settings.MaxWorkers ? MessageCode.ImportTooManyWorkers.With(workers, settings.MaxWorkers)
            : collections > settings.MaxCollections ? MessageCode.ImportTooManyCollections.With(collections, settings.MaxCollections)
            : shards > settings.MaxShards ? MessageCode.ImportTooManyShards.With(shards, settings.MaxShards)
            : null;
    }
}
