using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Maintains the lists in which a shard records what is known about its copies.</summary>
public static class CopyRecords
{
    /// <summary>The workers whose copies a scrub has marked, ascending. Includes search-only workers.</summary>
    public static ImmutableArray<ulong> GetMarkedWorkerIds(this Shard shard) => shard.MarkedCopies ?? [];

    /// <summary>The workers whose replicas have a poor index, ascending.</summary>
    internal static ImmutableArray<ulong> GetPoorIndexWorkerIds(this Shard shard) => shard.PoorIndexes ?? [];

    /// <summary>The ids of the vectors that marked copies lacked.</summary>
    public static IEnumerable<string> GetMissingVectorIds(this Shard shard) => (shard.MissingVectors ?? []).Select(vector => vector.Id);

    /// <summary>Returns the shard with the given worker's replica recorded as complete or incomplete.</summary>
    internal static Shard WithCopyCompleteness(this Shard shard, ulong workerId, bool isComplete) => shard with
    {
        CompleteCopies = SetMember(shard, shard.CompleteCopies ?? shard.BootstrapMembers, workerId, isComplete),
    };

    /// <summary>Returns the shard with the given worker's copy marked as lacking vectors, or unmarked.</summary>
    internal static Shard WithMark(this Shard shard, ulong workerId, bool isMarked, string? missingVectorId = null)
    {
        var otherMarkedIds = (shard.MarkedCopies ?? []).Remove(workerId);
        var otherMissingVectors = (shard.MissingVectors ?? []).RemoveAll(vector => vector.WorkerId == workerId);
        return shard with
        {
            MarkedCopies = isMarked ? otherMarkedIds.Add(workerId).Sort() : otherMarkedIds.IsEmpty ? null : otherMarkedIds,
            MissingVectors = missingVectorId is not null ? otherMissingVectors.Add(new(workerId, missingVectorId)) : otherMissingVectors.IsEmpty ? null : otherMissingVectors,
        };
    }

    /// <summary>Returns the shard with the index of the given worker's replica recorded as poor or good.</summary>
    internal static Shard WithPoorIndex(this Shard shard, ulong workerId, bool isPoor) => shard with
    {
        PoorIndexes = SetMember(shard, shard.PoorIndexes ?? [], workerId, isPoor) is [_, ..] ids ? ids : null,
    };

    /// <summary>Returns the shard without any record of a replica that is being removed.</summary>
    internal static Shard WithoutCopy(this Shard shard, ulong workerId) => shard.WithMark(workerId, isMarked: false).WithPoorIndex(workerId, isPoor: false) with
    {
        CompleteCopies = shard.CompleteCopies?.Remove(workerId),
    };

    private static ImmutableArray<ulong> SetMember(Shard shard, ImmutableArray<ulong> ids, ulong workerId, bool isMember) =>
        [.. shard.Replicas.Where(id => id == workerId ? isMember : ids.Contains(id)).Order()];
}
