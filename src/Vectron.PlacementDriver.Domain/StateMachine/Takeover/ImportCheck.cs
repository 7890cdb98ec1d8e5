using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Restoring;

namespace Vectron.PlacementDriver.Domain.Takeover;

/// <summary>Checks whether the state can accept a part of an import.</summary>
internal static class ImportCheck
{
    /// <summary>Returns why the part is rejected, or null if it can be imported.</summary>
    public static CommandOutcome? FindRejection(PlacementDraft draft, ImportCluster part)
    {
        var error = FindOrderError(draft, part) ?? FindConflict(draft, part);
        if (error is not null)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, error);
        }

        var limit = FindExceededLimit(draft, part);
        return limit is null ? null : CommandOutcome.Rejected(RejectionReason.LimitReached, limit);
    }

    private static CodedMessage? FindOrderError(PlacementDraft draft, ImportCluster part)
    {
        var currentImport = draft.Freeze?.Import;
        if (part.Part > 0)
        {
            var isNextPart = currentImport?.ImportId == part.ImportId && currentImport.NextPart == part.Part;
            return isNextPart ? null : MessageCode.ImportPartNotNext.With(part.Part);
        }

        if (draft.IncomingBackup is not null)
        {
            return MessageCode.ImportDuringRestore.With();
        }

        // The first part needs a new cluster, or an interrupted import that it can replace.
        if (currentImport is not null || RestoreRule.IsNewCluster(draft))
        {
            return null;
        }

        // Ids start at 1, so a counter minus 1 is the number of ids used so far.
        return MessageCode.ImportIntoUsedCluster.With(
            draft.WorkerCount, draft.CollectionCount, draft.NextWorkerId - 1, draft.NextShardId - 1);
    }

    // The first part replaces any earlier import, so it is not compared with the existing state.
    private static CodedMessage? FindConflict(PlacementDraft draft, ImportCluster part)
    {
        var isFirstPart = part.Part == 0;
        foreach (var worker in part.Workers)
        {
            if (!isFirstPart && (draft.FindWorker(worker.Id) ?? draft.FindByRaftAddress(worker.RaftAddress)) is { } duplicate)
            {
                return MessageCode.ImportedWorkerTwice.With(worker.Id, worker.RaftAddress, duplicate.Id, duplicate.RaftAddress);
            }
        }

        foreach (var reranker in part.Rerankers)
        {
            if (!isFirstPart && (draft.FindReranker(reranker.Id) ?? draft.FindReranker(reranker.GrpcAddress)) is { } duplicate)
            {
                return MessageCode.ImportedRerankerTwice.With(reranker.Id, reranker.GrpcAddress, duplicate.Id, duplicate.GrpcAddress);
            }
        }

        var workers = part.Workers.ToImmutableSortedDictionary(worker => worker.Id, worker => worker);
        foreach (var collection in part.Collections)
        {
            if (!isFirstPart && draft.FindCollection(collection.Name) is not null)
            {
                return MessageCode.ImportedCollectionTwice.With(collection.Name);
            }

            foreach (var shard in collection.Shards)
            {
                if (FindConflict(draft, shard, isFirstPart, workers) is { } conflict)
                {
                    return conflict;
                }
            }
        }

        return null;
    }

    private static CodedMessage? FindConflict(
        PlacementDraft draft, ImportedShard shard, bool isFirstPart, ImmutableSortedDictionary<ulong, ImportedWorker> workers)
    {
        if (!isFirstPart && draft.FindShard(shard.Id) is { } duplicate)
        {
            return MessageCode.ImportedShardTwice.With(shard.Id, duplicate.Collection);
        }

        foreach (var id in shard.Replicas)
        {
            // The replica's worker comes either with this part, or from an earlier part that the draft already holds.
            var canHoldReplica = workers.TryGetValue(id, out var worker)
                ? worker is { SearchOnly: false, Healthy: true }
                : !isFirstPart && draft.FindWorker(id) is { IsSearchOnly: false, Healthy: true };
            if (!canHoldReplica)
            {
                return MessageCode.ImportedReplicaWithoutWorker.With(shard.Id, id);
            }
        }

        return null;
    }

    private static CodedMessage? FindExceededLimit(PlacementDraft draft, ImportCluster part)
    {
        var isFirstPart = part.Part == 0;
        var workerCount = part.Workers.Length + (isFirstPart ? 0 : draft.WorkerCount);
        var collectionCount = part.Collections.Length + (isFirstPart ? 0 : draft.CollectionCount);
        var shardCount = part.Collections.Sum(collection => collection.Shards.Length) + (isFirstPart ? 0 : draft.ShardCount);
        var settings = draft.Settings;
        if (workerCount > settings.MaxWorkers)
        {
            return MessageCode.ImportTooManyWorkers.With(workerCount, settings.MaxWorkers);
        }

        if (collectionCount > settings.MaxCollections)
        {
            return MessageCode.ImportTooManyCollections.With(collectionCount, settings.MaxCollections);
        }

        if (shardCount > settings.MaxShards)
        {
            return MessageCode.ImportTooManyShards.With(shardCount, settings.MaxShards);
        }

        return null;
    }
}
