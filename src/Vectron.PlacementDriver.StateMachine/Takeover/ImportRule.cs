using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>Validates one part of an import, independent of the cluster's state.</summary>
internal static class ImportRule
{
    /// <summary>
    /// The maximum total of workers, rerankers and shards in one part, so that the part fits into one message and one
    /// log entry.
    /// </summary>
    public const int MaxItemsPerPart = 10_000;

    /// <summary>The maximum number of parts.</summary>
    public const int MaxParts = 1_000;

    /// <summary>
    /// The highest id that can be imported. Ids are sent as 32 bits. The import raises the id counters by one margin,
    /// and a second margin remains free for new workers and shards.
    /// </summary>
    public const ulong MaxId = uint.MaxValue - (2 * ImportCluster.IdAndEpochMargin);

    /// <summary>The highest epoch that can be imported.</summary>
    public const ulong MaxEpoch = long.MaxValue;

    private const int MaxReplicas = 7;

    /// <summary>Validates a part.</summary>
    /// <returns>An error message with the field, the value and the bound; null when valid.</returns>
    public static string? Validate(ImportCluster part) =>
        ValidateLists(part)
        ?? TextRule.ValidateHex("import_id", part.ImportId, digits: 32)
        ?? TextRule.ValidateRequired("source", part.Source)
        ?? ValidatePartIndex(partIndex: part.Part, partCount: part.Parts)
        ?? ValidateItemCount(part)
        ?? FindFirstError(part.Workers, ValidateWorker)
        ?? FindFirstError(part.Rerankers, ValidateReranker)
        ?? FindFirstError(part.Collections, each => ValidateCollection(each, part.AllowsExtraReplicas == true))
        ?? FindDuplicate("worker id", part.Workers.Select(worker => worker.Id))
        ?? FindDuplicate("raft_address", part.Workers.Select(worker => worker.RaftAddress))
        ?? FindDuplicate("grpc_address", part.Workers.Select(worker => worker.GrpcAddress))
        ?? FindDuplicate("reranker id", part.Rerankers.Select(reranker => reranker.Id))
        ?? FindDuplicate("reranker grpc_address", part.Rerankers.Select(reranker => reranker.GrpcAddress))
        ?? FindDuplicate("collection", part.Collections.Select(collection => collection.Name))
        ?? FindDuplicate("shard id", GetShardIds(part));

    /// <summary>
    /// Counts the replicas that may have joined after the shard's creation. Each epoch after the first stands for one
    /// membership change, and each change may have added a member.
    /// </summary>
    internal static int CountPossiblyAddedMembers(ImportedShard shard)
    {
        var changeCount = Math.Max(shard.Epoch, 1) - 1;
        return (int)Math.Min(changeCount, (ulong)shard.Replicas.Length);
    }

    private static string? ValidateLists(ImportCluster part)
    {
        if (part.Workers.IsDefault || part.Rerankers.IsDefault || part.Collections.IsDefault)
        {
            return "a list is missing";
        }

        if (part.Workers.Contains(null!) || part.Rerankers.Contains(null!) || part.Collections.Contains(null!))
        {
            return "a list holds a null";
        }

        return null;
    }

    private static string? ValidatePartIndex(int partIndex, int partCount)
    {
        var isCountValid = partCount is >= 1 and <= MaxParts;
        var isIndexValid = partIndex >= 0 && partIndex < partCount;
        if (isCountValid && isIndexValid)
        {
            return null;
        }

        return InvariantText.Of(
            $"part {partIndex} of {partCount} must be from 0 and below a number of parts from 1 to {MaxParts}");
    }

    private static string? ValidateItemCount(ImportCluster part)
    {
        var shardCount = part.Collections.Sum(CountShards);
        var itemCount = part.Workers.Length + part.Rerankers.Length + shardCount;
        if (itemCount > MaxItemsPerPart)
        {
            return InvariantText.Of(
                $"a part holds {itemCount} workers, rerankers and shards, at most {MaxItemsPerPart} are allowed");
        }

        return null;
    }

    private static int CountShards(ImportedCollection collection) =>
        collection.Shards.IsDefault ? 0 : collection.Shards.Length;

    private static string? FindFirstError<T>(ImmutableArray<T> items, Func<T, string?> validate) =>
        items.Select(validate).FirstOrDefault(error => error is not null);

    private static string? ValidateWorker(ImportedWorker worker) =>
        ValidateId("worker", worker.Id)
        ?? AddressRule.Validate("worker grpc_address", worker.GrpcAddress)
        ?? AddressRule.Validate("worker raft_address", worker.RaftAddress);

    private static string? ValidateReranker(ImportedReranker reranker) =>
        ValidateId("reranker", reranker.Id) ?? AddressRule.Validate("reranker grpc_address", reranker.GrpcAddress);

    private static string? ValidateCollection(ImportedCollection collection, bool allowsExtras)
    {
        var error = CollectionRule.ValidateCollectionName(collection.Name)
            ?? CollectionRule.ValidateDimension(collection.Dimension);
        if (error is not null)
        {
            return error;
        }

        if (!Enum.IsDefined(collection.Distance))
        {
            return $"distance must be {DistanceName.Allowed}";
        }

        var factor = collection.ReplicationFactor;
        if (factor is < 1 or > MaxReplicas)
        {
            return InvariantText.Of($"replication_factor {factor} must be from 1 to {MaxReplicas}");
        }

        if (collection.Shards.IsDefaultOrEmpty || collection.Shards.Contains(null!))
        {
            return $"collection {QuotedText.Of(collection.Name)} has no shards";
        }

        return FindFirstError(collection.Shards, shard => ValidateShard(shard, factor, allowsExtras))
            ?? ValidateKeyRanges(collection);
    }

    private static string? ValidateShard(ImportedShard shard, int replicationFactor, bool allowsExtras)
    {
        if (ValidateId("shard", shard.Id) is { } error)
        {
            return error;
        }

        if (shard.Epoch > MaxEpoch)
        {
            return InvariantText.Of($"shard {shard.Id} has epoch {shard.Epoch}, at most {MaxEpoch} is allowed");
        }

        var count = shard.Replicas.IsDefault ? 0 : shard.Replicas.Length;
        var allowedExtraCount = allowsExtras && count > 0 ? CountPossiblyAddedMembers(shard) : 0;
        var maxCount = Math.Min(replicationFactor + allowedExtraCount, MaxReplicas);
        if (count == 0 || count > maxCount)
        {
            return InvariantText.Of($"shard {shard.Id} has {count} replicas, must have from 1 to {maxCount}");
        }

        if (FindDuplicate(InvariantText.Of($"shard {shard.Id}'s replica"), shard.Replicas) is { } duplicate)
        {
            return duplicate;
        }

        return shard.Replicas.Contains(shard.LeaderId)
            ? null
            : InvariantText.Of($"shard {shard.Id} is led by worker {shard.LeaderId}, which is none of its replicas");
    }

    private static string? ValidateKeyRanges(ImportedCollection collection)
    {
        try
        {
            _ = RouteTable.Create(collection.Shards.Select(shard => (shard.Id, shard.Range)));
            return null;
        }
        catch (ArgumentException exception)
        {
            // Omit the parameter name, which means nothing to the client that sent the import.
            var problem = exception.Message.Split(" (Parameter ")[0];
            return $"key ranges of collection {QuotedText.Of(collection.Name)}: {problem}";
        }
    }

    private static string? ValidateId(string entityName, ulong id) => id is >= 1 and <= MaxId
        ? null
        : InvariantText.Of($"{entityName} id {id} must be from 1 to {MaxId}");

    private static IEnumerable<ulong> GetShardIds(ImportCluster part) =>
        part.Collections.SelectMany(collection => collection.Shards).Select(shard => shard.Id);

    private static string? FindDuplicate(string fieldName, IEnumerable<ulong> ids) =>
        FindDuplicate(fieldName, ids, Comparer<ulong>.Default);

    private static string? FindDuplicate(string fieldName, IEnumerable<string> texts) =>
        FindDuplicate(fieldName, texts, StringComparer.Ordinal);

    private static string? FindDuplicate<T>(string fieldName, IEnumerable<T> values, IComparer<T> comparer)
    {
        var seen = ImmutableSortedSet.CreateBuilder(comparer);
        foreach (var value in values)
        {
            if (!seen.Add(value))
            {
                return InvariantText.Of($"{fieldName} {value} is there twice");
            }
        }

        return null;
    }
}
