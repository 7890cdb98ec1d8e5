using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Reads and writes the lists that a shard keeps about its copies: the reasons to distrust them, the vectors that they
/// lack, the newcomers and the poor indexes. <see cref="CopyTrust"/> has the rules for gaining and losing a reason.
/// </summary>
public static class CopyRecords
{
    /// <summary>The record of why a worker's copy is distrusted; null if there is none.</summary>
    internal static CopyRecord? FindReasonRecord(this Shard shard, ulong workerId)
    {
        foreach (var record in shard.CopyRecords ?? [])
        {
            if (record.WorkerId == workerId)
            {
                return record;
            }
        }

        return null;
    }

    /// <summary>Replaces a worker's record. Null removes the record.</summary>
    internal static Shard WithReasonRecord(this Shard shard, ulong workerId, CopyRecord? record)
    {
        var others = (shard.CopyRecords ?? []).RemoveAll(other => other.WorkerId == workerId);
        if (record is { } added)
        {
            return shard with { CopyRecords = [.. others.Append(added).OrderBy(each => each.WorkerId)] };
        }

        return shard with { CopyRecords = NullIfEmpty(others) };
    }

    /// <summary>Whether a reason is one that a scrub found: the copy is stale or lacks vectors.</summary>
    internal static bool IsMark(CopyReason reason) => reason >= CopyReason.Stale;

    /// <summary>The workers whose copies a scrub has marked, ascending. Includes search-only workers.</summary>
    public static ImmutableArray<ulong> GetMarkedWorkerIds(this Shard shard)
    {
        if (shard.CopyRecords is not { } records)
        {
            // Either no copy is distrusted, or this is an old state, which keeps its marks in a list of their own.
            return shard.MarkedCopies ?? [];
        }

        var marks = records.Where(record => IsMark(record.Reason));
        return [.. marks.Select(mark => mark.WorkerId)];
    }

    /// <summary>The worker of the first marked replica; 0 for none.</summary>
    internal static ulong FindMarkedReplica(this Shard shard)
    {
        foreach (var id in shard.GetMarkedWorkerIds())
        {
            if (shard.Replicas.Contains(id))
            {
                return id;
            }
        }

        return 0;
    }

    /// <summary>The ids of the vectors that marked copies lacked.</summary>
    public static IEnumerable<string> GetMissingVectorIds(this Shard shard) =>
        (shard.MissingVectors ?? []).Select(vector => vector.Id);

    /// <summary>Replaces the vector that a worker's copy is known to lack. Null removes the entry.</summary>
    internal static Shard WithMissingVector(this Shard shard, ulong workerId, string? vectorId)
    {
        var others = (shard.MissingVectors ?? []).RemoveAll(vector => vector.WorkerId == workerId);
        if (vectorId is not null)
        {
            return shard with { MissingVectors = others.Add(new(workerId, vectorId)) };
        }

        return shard with { MissingVectors = NullIfEmpty(others) };
    }

    /// <summary>Returns the shard with a replica recorded as a newcomer.</summary>
    internal static Shard WithNewcomer(this Shard shard, ulong workerId) =>
        shard with { Newcomers = (shard.Newcomers ?? []).Add(workerId).Sort() };

    /// <summary>Returns the shard with a replica no longer recorded as a newcomer.</summary>
    internal static Shard WithoutNewcomer(this Shard shard, ulong workerId)
    {
        var otherIds = (shard.Newcomers ?? []).Remove(workerId);
        return shard with { Newcomers = NullIfEmpty(otherIds) };
    }

    /// <summary>Returns the shard with these members listed as lacking writes; the same one if they are.</summary>
    internal static Shard WithMembersLackingWrites(this Shard shard, ImmutableArray<ulong> ids, ulong? lastWriteIndex)
    {
        var storedIndex = ids.IsEmpty ? null : lastWriteIndex;
        var isUnchanged = storedIndex == shard.LastWriteIndex && ids.SequenceEqual(shard.MembersLackingWrites ?? []);
        return isUnchanged
            ? shard
            : shard with { MembersLackingWrites = NullIfEmpty(ids), LastWriteIndex = storedIndex };
    }

    /// <summary>Returns the shard with a member no longer listed as lacking writes.</summary>
    internal static Shard WithoutMemberLackingWrites(this Shard shard, ulong workerId) =>
        shard.WithMembersLackingWrites((shard.MembersLackingWrites ?? []).Remove(workerId), shard.LastWriteIndex);

    /// <summary>The workers whose replicas have a poor index, ascending.</summary>
    internal static ImmutableArray<ulong> GetPoorIndexWorkerIds(this Shard shard) => shard.PoorIndexes ?? [];

    /// <summary>Returns the shard with the index of the given worker's replica recorded as poor or good.</summary>
    /// <remarks>The replica's missed vector is dropped in both cases.</remarks>
    internal static Shard WithPoorIndex(this Shard shard, ulong workerId, bool isPoor)
    {
        var poorIds = UpdateReplicaList(shard, shard.GetPoorIndexWorkerIds(), workerId, isListed: isPoor);
        var missed = (shard.MissedVectors ?? [])
            .RemoveAll(vector => vector.WorkerId == workerId || !poorIds.Contains(vector.WorkerId));
        return shard with { PoorIndexes = NullIfEmpty(poorIds), MissedVectors = NullIfEmpty(missed) };
    }

    /// <summary>Returns the shard with a replica's index recorded as poor, because it missed a vector.</summary>
    internal static Shard WithMissedVector(this Shard shard, MissedVector vector)
    {
        var poor = shard.WithPoorIndex(vector.WorkerId, isPoor: true);
        return poor with { MissedVectors = (poor.MissedVectors ?? []).Add(vector) };
    }

    /// <summary>The id of the vector that a replica's poor index has missed; null if none is stored.</summary>
    public static string? FindMissedId(this Shard shard, ulong workerId) =>
        shard.MissedVectors?.FirstOrDefault(vector => vector.WorkerId == workerId).Id;

    /// <summary>
    /// Returns a list of worker ids with one worker added or removed. The result is sorted, and has only workers that
    /// are among the shard's replicas.
    /// </summary>
    internal static ImmutableArray<ulong> UpdateReplicaList(
        Shard shard, ImmutableArray<ulong> ids, ulong workerId, bool isListed)
    {
        bool BelongsInList(ulong id) => id == workerId ? isListed : ids.Contains(id);
        return [.. shard.Replicas.Where(BelongsInList).Order()];
    }

    /// <summary>Converts a list to its stored form: a shard stores null in place of most empty lists.</summary>
    internal static ImmutableArray<T>? NullIfEmpty<T>(ImmutableArray<T> items) => items.IsEmpty ? null : items;
}
