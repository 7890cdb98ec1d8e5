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
    /// <summary>Returns the shard with a visit recorded. The visit may also prove copies.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="shard">The shard as it is now.</param>
    /// <param name="coverage">Which workers the scrub checked, and the shard's epoch at that time.</param>
    /// <param name="result">What the scrub found.</param>
    /// <param name="isComparison">Whether the scrub read all replicas with a disk, and no member changed.</param>
    public static Shard WithVisit(
        PlacementDraft draft, Shard shard, ScrubbedShard coverage, ScrubResult result, bool isComparison)
    {
        var record = shard.Scrub ?? new ScrubRecord { ComparedIds = [] };
        record = UnresolvedDifferences.Update(draft, shard, record, result, coverage.CheckedWorkerIds);
        record = record with
        {
            VisitRevision = Math.Max(record.VisitRevision, result.Revision),
            VisitUnixMs = draft.ClockUnixMs,
            WasEmpty = null,
        };

        var foundNoVectors = result.IsEmpty == true;
        var hasSameMembers = coverage.Epoch == shard.Epoch;
        var isEmptyVisit = foundNoVectors && hasSameMembers && !IsSuperseded(result, record);
        if (isEmptyVisit)
        {
            return ApplyEmptyVisit(draft, shard, record, result);
        }

        if (isComparison)
        {
            return ApplyComparison(draft, shard, record, result, coverage.CheckedWorkerIds);
        }

        return ScrubProof.ProveTargetOfDeadSource(draft, shard with { Scrub = record }, coverage, result.Revision);
    }

    // A slow scrub must not overwrite the comparison of a scrub that began later.
    private static bool IsSuperseded(ScrubResult result, ScrubRecord record) =>
        result.Revision < record.ComparedRevision;

    // No replica returned a vector. The shard counts as scrubbed, but no copy is proven, and the stored comparison no
    // longer counts. Replicas that have lost their search indexes also return nothing.
    private static Shard ApplyEmptyVisit(PlacementDraft draft, Shard shard, ScrubRecord record, ScrubResult result)
    {
        // An empty result lists no checked workers. But every replica has answered, so all of them count as checked.
        record = UnresolvedDifferences.Update(draft, shard, record, result, checkedWorkerIds: shard.Replicas);

        var isClean = record.Differences is null && !HasFlawedReplica(draft, shard);
        var cleanUnixMs = isClean ? draft.ClockUnixMs : record.CleanUnixMs;
        var emptyRecord = record with
        {
            WasEmpty = true,
            ComparedRevision = 0,
            CleanUnixMs = cleanUnixMs,

            // The schedule of scrubs needs to know which replicas were read, and at which index.
            ComparedIds = shard.Replicas,
            AppliedIndex = result.AppliedIndex,
        };

        // An empty visit also serves as the scrub that a shard needs after a restore, an import or a freeze.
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

        return ScrubProof.ProveCopies(draft, shard with { Scrub = record }, record, result.Revision);
    }

    private static bool MarksAnyReplica(ScrubResult result, Shard shard) =>
        result.Findings.Any(found => found.Verdict != CopyVerdict.None && shard.Replicas.Contains(found.WorkerId));
}
