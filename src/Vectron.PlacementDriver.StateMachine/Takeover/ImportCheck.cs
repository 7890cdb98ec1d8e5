using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>Checks whether the state can accept a part of an import.</summary>
internal static class ImportCheck
{
    /// <summary>Returns why the part is rejected, or null if it can be imported.</summary>
    public static CommandOutcome? FindRejection(PlacementDraft draft, ImportCluster part)
    {
        var orderError = HasEarlierParts(part) ? FindLaterPartError(draft, part) : FindFirstPartError(draft);
        var error = orderError ?? FindDuplicateWorkerOrReranker(draft, part) ?? FindCollectionConflict(draft, part);
        if (error is not null)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, error);
        }

        var limit = FindExceededLimit(draft, part);
        return limit is null ? null : CommandOutcome.Rejected(RejectionReason.LimitReached, limit);
    }

    // What the draft holds counts only if earlier parts of this import put it there. The first part replaces whatever
    // an interrupted import has left.
    private static bool HasEarlierParts(ImportCluster part) => part.Part > 0;

    private static CodedMessage? FindLaterPartError(PlacementDraft draft, ImportCluster part)
    {
        var currentImport = draft.Freeze?.Import;
        var isNextPart = currentImport is not null
            && currentImport.ImportId == part.ImportId
            && currentImport.NextPart == part.Part;
        return isNextPart ? null : MessageCode.ImportPartNotNext.With(part.Part);
    }

    private static CodedMessage? FindFirstPartError(PlacementDraft draft)
    {
        if (draft.IncomingBackup is not null)
        {
            return MessageCode.ImportDuringRestore.With();
        }

        var replacesInterruptedImport = draft.Freeze?.Import is not null;
        if (replacesInterruptedImport || RestoreRule.IsNewCluster(draft))
        {
            return null;
        }

        // Ids start at 1, so a counter minus 1 is the number of ids used so far.
        return MessageCode.ImportIntoUsedCluster.With(
            draft.WorkerCount, draft.CollectionCount, draft.NextWorkerId - 1, draft.NextShardId - 1);
    }

    // This compares the part with earlier parts. ImportRule has already checked the part on its own.
    private static CodedMessage? FindDuplicateWorkerOrReranker(PlacementDraft draft, ImportCluster part)
    {
        if (!HasEarlierParts(part))
        {
            return null;
        }

        foreach (var worker in part.Workers)
        {
            var duplicate = draft.FindWorker(worker.Id) ?? draft.FindByRaftAddress(worker.RaftAddress);
            if (duplicate is not null)
            {
                return MessageCode.ImportedWorkerTwice.With(
                    worker.Id, worker.RaftAddress, duplicate.Id, duplicate.RaftAddress);
            }
        }

        foreach (var reranker in part.Rerankers)
        {
            var duplicate = draft.FindReranker(reranker.Id) ?? draft.FindReranker(reranker.GrpcAddress);
            if (duplicate is not null)
            {
                return MessageCode.ImportedRerankerTwice.With(
                    reranker.Id, reranker.GrpcAddress, duplicate.Id, duplicate.GrpcAddress);
            }
        }

        return null;
    }

    private static CodedMessage? FindCollectionConflict(PlacementDraft draft, ImportCluster part)
    {
        var workersOfPart = part.Workers.ToImmutableSortedDictionary(worker => worker.Id, worker => worker);
        foreach (var collection in part.Collections)
        {
            if (HasEarlierParts(part) && draft.FindCollection(collection.Name) is not null)
            {
                return MessageCode.ImportedCollectionTwice.With(collection.Name);
            }

            foreach (var shard in collection.Shards)
            {
                if (FindShardConflict(draft, part, workersOfPart, shard) is { } conflict)
                {
                    return conflict;
                }
            }
        }

        return null;
    }

    private static CodedMessage? FindShardConflict(
        PlacementDraft draft,
        ImportCluster part,
        ImmutableSortedDictionary<ulong, ImportedWorker> workersOfPart,
        ImportedShard shard)
    {
        if (HasEarlierParts(part) && draft.FindShard(shard.Id) is { } duplicate)
        {
            return MessageCode.ImportedShardTwice.With(shard.Id, duplicate.Collection);
        }

        foreach (var id in shard.Replicas)
        {
            if (!CanHoldReplica(draft, part, workersOfPart, id))
            {
                return MessageCode.ImportedReplicaWithoutWorker.With(shard.Id, id);
            }
        }

        return null;
    }

    private static bool CanHoldReplica(
        PlacementDraft draft,
        ImportCluster part,
        ImmutableSortedDictionary<ulong, ImportedWorker> workersOfPart,
        ulong workerId)
    {
        if (workersOfPart.TryGetValue(workerId, out var worker))
        {
            return worker is { SearchOnly: false, Healthy: true };
        }

        return HasEarlierParts(part) && draft.FindWorker(workerId) is { IsSearchOnly: false, Healthy: true };
    }

    private static CodedMessage? FindExceededLimit(PlacementDraft draft, ImportCluster part)
    {
        var workerCount = part.Workers.Length;
        var collectionCount = part.Collections.Length;
        var shardCount = part.Collections.Sum(collection => collection.Shards.Length);
        if (HasEarlierParts(part))
        {
            workerCount += draft.WorkerCount;
            collectionCount += draft.CollectionCount;
            shardCount += draft.ShardCount;
        }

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
