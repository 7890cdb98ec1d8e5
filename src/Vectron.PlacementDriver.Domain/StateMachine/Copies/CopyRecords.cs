using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Reads and updates what a shard records about its copies, chiefly the reasons to distrust them
/// (<see cref="CopyReason"/>). A <em>mark</em> is a reason that a scrub found: the copy is stale or lacks vectors.
/// </summary>
/// <remarks>
/// Below feature level 5 (<see cref="FeatureLevels.CopyReasons"/>), a shard has no records, but lists of its complete,
/// proven and marked copies. <see cref="Level4Records"/> updates those lists.
/// </remarks>
public static class CopyRecords
{
    private const int MostOfSamplePercent = 90;

    /// <summary>The workers whose copies a scrub has marked, ascending. Includes search-only workers.</summary>
    public static ImmutableArray<ulong> GetMarkedWorkerIds(this Shard shard)
    {
        if (shard.CopyRecords is not { } records)
        {
            // Either no copy is distrusted, or the cluster is below feature level 5 and keeps its marks in this list.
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
    public static IEnumerable<string> GetMissingVectorIds(this Shard shard) => (shard.MissingVectors ?? []).Select(vector => vector.Id);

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

    /// <summary>
    /// Returns the shard with a reason recorded against a copy. If the copy already has a stronger reason, that reason
    /// stays, and only its revision is renewed. If this copy is being sent to a move's target, the move can no longer
    /// prove that target.
    /// </summary>
    internal static Shard WithReason(this Shard shard, PlacementDraft draft, ulong workerId, CopyReason reason)
    {
        var nextRevision = GetNextRevision(draft);
        var record = new CopyRecord(workerId, reason, nextRevision);
        if (shard.FindReasonRecord(workerId) is { } earlier && earlier.Reason >= reason)
        {
            record = earlier with { Revision = nextRevision };
        }

        var updated = shard.WithRecord(workerId, record);

        // The leader sends its copy to a move's target, unless the target itself has become the leader.
        var isSender = shard.LeaderId == workerId && shard.Move?.TargetId != workerId;
        return isSender ? updated.WithMoveNoLongerTrusted() : updated;
    }

    // A scrub cannot clear a record whose revision is later than the scrub's start. So a record with the next revision
    // outlasts every scrub that has already begun.
    private static long GetNextRevision(PlacementDraft draft) => draft.CurrentRevision + 1;

    // Records that the target of the shard's move, if any, is no longer certain to have been sent all vectors.
    private static Shard WithMoveNoLongerTrusted(this Shard shard) =>
        shard.Move is { SentVectors: true } move ? shard with { Move = move with { SentVectors = false } } : shard;

    /// <summary>
    /// Returns the shard with a copy marked according to a scrub's finding. If the marked copy is a replica, the
    /// shard's move can no longer prove its target.
    /// </summary>
    /// <remarks>
    /// A finding without a verdict neither adds nor clears a mark. It only updates whether an already marked copy held
    /// most of the sample.
    /// </remarks>
    internal static Shard WithFinding(this Shard shard, PlacementDraft draft, CopyFinding finding)
    {
        var workerId = finding.WorkerId;
        var heldMost = finding.HeldPercent >= MostOfSamplePercent;
        if (finding.Verdict == CopyVerdict.None)
        {
            return shard.FindReasonRecord(workerId) is { } earlier && IsMark(earlier.Reason)
                ? shard.WithRecord(workerId, earlier with { HeldMost = heldMost })
                : shard;
        }

        // The latest verdict always counts. So unlike in WithReason, Stale replaces the stronger reason Lacking.
        var reason = finding.Verdict == CopyVerdict.Stale ? CopyReason.Stale : CopyReason.Lacking;
        var marked = draft.FeatureLevel < FeatureLevels.CopyReasons
            ? shard.WithLegacyMark(workerId, isMarked: true)
            : shard.WithRecord(workerId, new CopyRecord(workerId, reason, GetNextRevision(draft), heldMost));

        // A scrub finds damage only afterwards, so any replica may have led and sent the damaged copy in the meantime.
        var mayHaveBeenSender = shard.Replicas.Contains(workerId);
        var updated = mayHaveBeenSender ? marked.WithMoveNoLongerTrusted() : marked;
        return updated.WithMissingVector(workerId, finding.VectorId);
    }

    /// <summary>
    /// Returns the shard without a copy's reason, even if it is a mark, and without the vector that the copy lacked.
    /// </summary>
    internal static Shard WithoutReason(this Shard shard, ulong workerId) =>
        shard.WithRecord(workerId, record: null)
            .WithLegacyMark(workerId, isMarked: false)
            .WithMissingVector(workerId, vectorId: null);

    /// <summary>
    /// Returns the shard with a replica recorded as proven, and so no longer as a newcomer. For a marked replica, call
    /// <see cref="WithoutReason"/> first: this method clears neither a legacy mark nor the missing vector.
    /// </summary>
    internal static Shard WithProof(this Shard shard, IPlacementState state, ulong workerId)
    {
        if (state.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return shard.WithLegacyProof(state, workerId);
        }

        // A member's copy is proven by having no record against it.
        return shard.WithRecord(workerId, record: null).WithoutNewcomer(workerId);
    }

    /// <summary>
    /// Returns the shard with <see cref="CopyReason.Late"/> recorded against a replica that is about to be added.
    /// Below feature level 5, no reason is recorded: the replica is unproven because no list names it as proven.
    /// </summary>
    /// <param name="shard">The shard.</param>
    /// <param name="draft">The state.</param>
    /// <param name="workerId">The replica's worker.</param>
    /// <param name="isNewcomer">Whether the replica is expendable, because nothing has ever relied on it.</param>
    internal static Shard WithUnprovenCopy(
        this Shard shard, PlacementDraft draft, ulong workerId, bool isNewcomer = true)
    {
        var updated = shard;
        if (draft.FeatureLevel >= FeatureLevels.CopyReasons)
        {
            updated = updated.WithReason(draft, workerId, CopyReason.Late);
        }

        var newcomerIds = shard.Newcomers;
        if (isNewcomer && draft.FeatureLevel >= FeatureLevels.ProvenRemovals)
        {
            newcomerIds = (newcomerIds ?? []).Add(workerId).Sort();
        }

        return updated with { Newcomers = newcomerIds };
    }

    /// <summary>Returns the shard without any record of a replica that is being removed.</summary>
    internal static Shard WithoutCopy(this Shard shard, ulong workerId)
    {
        var cleared = shard.WithoutReason(workerId)
            .WithoutLegacyEntries(workerId)
            .WithPoorIndex(workerId, isPoor: false)
            .WithoutNewcomer(workerId);

        // Replicas still includes the leaving replica.
        var remainingCount = shard.Replicas.Length - 1;
        var stillHasSurplus = remainingCount > shard.ReplicationFactor;

        // Shard.Surplus says which scrub a trim needs. It is cleared once no replica is left to trim.
        return stillHasSurplus ? cleared : cleared with { Surplus = null };
    }

    /// <summary>Returns the shard with a replica no longer recorded as a newcomer.</summary>
    internal static Shard WithoutNewcomer(this Shard shard, ulong workerId)
    {
        var otherIds = (shard.Newcomers ?? []).Remove(workerId);
        return shard with { Newcomers = NullIfEmpty(otherIds) };
    }

    /// <summary>The workers whose replicas have a poor index, ascending.</summary>
    internal static ImmutableArray<ulong> GetPoorIndexWorkerIds(this Shard shard) => shard.PoorIndexes ?? [];

    /// <summary>Returns the shard with the index of the given worker's replica recorded as poor or good.</summary>
    internal static Shard WithPoorIndex(this Shard shard, ulong workerId, bool isPoor)
    {
        var poorIds = UpdateReplicaList(shard, shard.GetPoorIndexWorkerIds(), workerId, isListed: isPoor);
        return shard with { PoorIndexes = NullIfEmpty(poorIds) };
    }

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

    private static bool IsMark(CopyReason reason) => reason >= CopyReason.Stale;

    // Replaces a worker's record. Null removes the record.
    private static Shard WithRecord(this Shard shard, ulong workerId, CopyRecord? record)
    {
        var others = (shard.CopyRecords ?? []).RemoveAll(other => other.WorkerId == workerId);
        if (record is { } added)
        {
            return shard with { CopyRecords = [.. others.Append(added).OrderBy(each => each.WorkerId)] };
        }

        return shard with { CopyRecords = NullIfEmpty(others) };
    }

    // Replaces the vector that a worker's copy is known to lack. Null removes the entry.
    private static Shard WithMissingVector(this Shard shard, ulong workerId, string? vectorId)
    {
        var others = (shard.MissingVectors ?? []).RemoveAll(vector => vector.WorkerId == workerId);
        if (vectorId is not null)
        {
            return shard with { MissingVectors = others.Add(new(workerId, vectorId)) };
        }

        return shard with { MissingVectors = NullIfEmpty(others) };
    }
}
