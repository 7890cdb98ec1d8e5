using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Updates a shard's <see cref="ScrubRecord"/> with the result of a scrub.</summary>
/// <remarks>
/// Scrubs can overlap, so they are ordered by <see cref="ScrubResult.Revision"/>: the revision at which a scrub began.
/// </remarks>
internal static class ScrubVisits
{
    /// <summary>Returns the shard with a visit recorded. A comparison may also prove copies.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="shard">The shard as it is now.</param>
    /// <param name="scrubbed">Which workers the scrub checked, and the shard's epoch at that time.</param>
    /// <param name="result">What the scrub found.</param>
    /// <param name="isComparison">Whether the scrub read all replicas with a disk, and no member changed.</param>
    public static Shard Record(
        PlacementDraft draft, Shard shard, ScrubbedShard scrubbed, ScrubResult result, bool isComparison)
    {
        var stored = shard.Scrub ?? new ScrubRecord { ComparedIds = [] };
        var record = WithDifferences(draft, shard, stored, result, scrubbed.CheckedWorkerIds) with
        {
            VisitRevision = Math.Max(stored.VisitRevision, result.Revision),
            VisitUnixMs = draft.ClockUnixMs,
            WasEmpty = null,
        };

        // An empty result counts as a plain visit if the members have changed, or a newer comparison is recorded.
        var hasSameMembers = scrubbed.Epoch == shard.Epoch;
        if (result.IsEmpty == true && hasSameMembers && !IsSuperseded(result, record))
        {
            return ApplyEmptyResult(draft, shard, record, result);
        }

        if (isComparison)
        {
            return ApplyComparison(draft, shard, record, result, scrubbed.CheckedWorkerIds);
        }

        return shard with { Scrub = record };
    }

    // The scrub's differences replace the stored differences that it has read again.
    private static ScrubRecord WithDifferences(
        PlacementDraft draft, Shard shard, ScrubRecord record, ScrubResult result, ImmutableArray<ulong> checkedIds)
    {
        bool HasDisk(ulong id) => shard.Replicas.Contains(id) && !draft.GetReplica(shard, id).IsDiskLost;

        var differences = result.Differences
            .Concat(GetUnreadDifferences(record, result, checkedIds))
            .Where(difference => HasDisk(difference.WorkerId) && HasDisk(difference.HolderId))
            .DistinctBy(difference => (difference.WorkerId, difference.HolderId))
            .ToImmutableArray();
        if (differences.IsEmpty)
        {
            return record with { Differences = null, DifferencesRevision = null };
        }

        var areAllFromEarlierScrubs = result.Differences.IsEmpty;
        if (areAllFromEarlierScrubs)
        {
            return record with { Differences = differences };
        }

        // Scrubs that have already begun do not know the new differences. They all began before the next revision.
        return record with { Differences = differences, DifferencesRevision = draft.CurrentRevision + 1 };
    }

    // Returns the stored differences whose vectors the scrub has not read again. A scrub reads the vectors of all
    // differences that were stored when it began, from the workers that it checks.
    private static ImmutableArray<CopyDifference> GetUnreadDifferences(
        ScrubRecord record, ScrubResult result, ImmutableArray<ulong> checkedIds)
    {
        var stored = record.Differences ?? [];
        var wereKnownToScrub = record.DifferencesRevision is { } storedRevision && storedRevision <= result.Revision;
        if (!wereKnownToScrub)
        {
            return stored;
        }

        return stored.RemoveAll(pair => checkedIds.Contains(pair.WorkerId) && checkedIds.Contains(pair.HolderId));
    }

    // A slow scrub must not overwrite the comparison of a scrub that began later.
    private static bool IsSuperseded(ScrubResult result, ScrubRecord record) =>
        result.Revision < record.ComparedRevision;

    // Records that no replica returned a vector. The shard counts as scrubbed, but no copy is proven and no comparison
    // is recorded, because replicas that have lost their search indexes also return nothing.
    private static Shard ApplyEmptyResult(PlacementDraft draft, Shard shard, ScrubRecord record, ScrubResult result)
    {
        // An empty result lists no checked workers, so no stored difference has counted as read so far. But every
        // replica has answered, so update the differences again with all replicas as checked.
        record = WithDifferences(draft, shard, record, result, checkedIds: shard.Replicas);

        const long NoComparison = 0;
        var isClean = record.Differences is null && !HasFlawedReplica(draft, shard);
        var cleanUnixMs = isClean ? draft.ClockUnixMs : record.CleanUnixMs;
        var emptyRecord = record with
        {
            WasEmpty = true,
            ComparedRevision = NoComparison,
            CleanUnixMs = cleanUnixMs,

            // These two values are needed to schedule the next scrub.
            ComparedIds = shard.Replicas,
            AppliedIndex = result.AppliedIndex,
        };

        // An empty result also serves as the scrub that a shard needs after a restore, an import or a freeze.
        var scrubbedEpoch = shard.NeedsScrub ? shard.Epoch : shard.ScrubbedEpoch;
        return shard with { ScrubbedEpoch = scrubbedEpoch, Scrub = emptyRecord };
    }

    private static bool HasFlawedReplica(PlacementDraft draft, Shard shard) =>
        draft.GetReplicas(shard).Any(replica => replica.HasEvidence || replica.HasPoorIndex);

    private static Shard ApplyComparison(
        PlacementDraft draft, Shard shard, ScrubRecord record, ScrubResult result, ImmutableArray<ulong> checkedIds)
    {
        if (!IsSuperseded(result, record))
        {
            record = record with
            {
                ComparedRevision = result.Revision,
                ComparedIds = shard.Replicas.RemoveAll(id => !checkedIds.Contains(id)),
                AppliedIndex = result.AppliedIndex,
                ComparedUnixMs = draft.ClockUnixMs,
            };
        }

        // Even a superseded comparison can be clean and prove copies.
        var isClean = record.Differences is null && !MarksAnyReplica(result, shard);
        if (isClean)
        {
            record = record with { CleanUnixMs = draft.ClockUnixMs };
        }

        return CopyProof.ApplyScrub(draft, shard with { Scrub = record }, result.Revision);
    }

    private static bool MarksAnyReplica(ScrubResult result, Shard shard) =>
        result.Findings.Any(found => found.Verdict != CopyVerdict.None && shard.Replicas.Contains(found.WorkerId));
}
