using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Stores one scrub in a shard's <see cref="ScrubRecord"/>. That type explains the three kinds of visit, and lists the
/// values that each of them sets.
/// </summary>
/// <param name="draft">The state.</param>
/// <param name="shard">The shard as it is now.</param>
/// <param name="scrubbed">The workers that the scrub checked, and the shard's epoch at that time.</param>
/// <param name="result">What the scrub found. Its revision is the one at which the scrub began.</param>
internal sealed class ScrubVisit(PlacementDraft draft, Shard shard, ScrubbedShard scrubbed, ScrubResult result)
{
    // Scrubs can overlap. A slow one must not overwrite the comparison of a scrub that began later.
    private bool IsSuperseded => result.Revision < (shard.Scrub?.ComparedRevision ?? 0);

    private bool IsEmptyVisit => result.IsEmpty == true && scrubbed.Epoch == shard.Epoch && !IsSuperseded;

    /// <summary>Returns the shard with the visit stored, and with the copies proven that the visit can prove.</summary>
    /// <param name="isComparison">Whether the scrub read all replicas with a disk, and no member changed.</param>
    public Shard Record(bool isComparison)
    {
        var record = WithValuesOfEveryVisit(shard.Scrub ?? new ScrubRecord { ComparedIds = [] });
        if (IsEmptyVisit)
        {
            return RecordEmptyVisit(record);
        }

        if (isComparison)
        {
            return RecordComparison(record);
        }

        return ScrubProof.ProveTargetOfDeadSource(draft, shard with { Scrub = record }, scrubbed, result.Revision);
    }

    private ScrubRecord WithValuesOfEveryVisit(ScrubRecord record)
    {
        record = UnresolvedDifferences.Update(draft, shard, record, result, scrubbed.CheckedWorkerIds);
        return record with
        {
            VisitRevision = Math.Max(record.VisitRevision, result.Revision),
            VisitUnixMs = draft.ClockUnixMs,
            WasEmpty = null,
            Emptiness = UpdateEmptiness(record.Emptiness),
        };
    }

    private Emptiness? UpdateEmptiness(Emptiness? stored)
    {
        if (draft.FeatureLevel < Level13.MissedIds || !scrubbed.CheckedWorkerIds.IsEmpty)
        {
            return null;
        }

        // A confirmation does not cover vectors that were written after it.
        var isNews = stored is null || result.AppliedIndex > stored.AppliedIndex;
        return IsEmptyVisit && isNews ? new Emptiness(result.AppliedIndex, IsConfirmed: false) : stored;
    }

    // An empty visit proves no copy, because replicas that have lost their search indexes look empty too.
    private Shard RecordEmptyVisit(ScrubRecord record)
    {
        // The result lists no checked workers, although every replica has answered.
        record = UnresolvedDifferences.Update(draft, shard, record, result, checkedWorkerIds: shard.Replicas);

        // The earlier comparison no longer counts. The schedule still needs the replicas that were read, and the index.
        record = record with
        {
            WasEmpty = true,
            ComparedRevision = 0,
            ComparedIds = shard.Replicas,
            AppliedIndex = result.AppliedIndex,
        };

        var hasFlawedReplica = draft.GetReplicas(shard).Any(replica => replica.HasEvidence || replica.HasPoorIndex);
        if (record.Differences is null && !hasFlawedReplica)
        {
            record = record with { CleanUnixMs = draft.ClockUnixMs };
        }

        // It also serves as the scrub that a shard needs after a restore, an import or a freeze.
        var scrubbedEpoch = shard.NeedsScrub ? shard.Epoch : shard.ScrubbedEpoch;
        return shard with { Scrub = record, ScrubbedEpoch = scrubbedEpoch };
    }

    private Shard RecordComparison(ScrubRecord record)
    {
        if (!IsSuperseded)
        {
            record = record with
            {
                ComparedRevision = result.Revision,
                ComparedIds = shard.Replicas.RemoveAll(id => !scrubbed.CheckedWorkerIds.Contains(id)),
                AppliedIndex = result.AppliedIndex,
                ComparedUnixMs = draft.ClockUnixMs,
            };
        }

        // Even a superseded comparison can be clean and prove copies.
        if (record.Differences is null && !result.Findings.Any(MarksReplica))
        {
            record = record with { CleanUnixMs = draft.ClockUnixMs };
        }

        return ScrubProof.ProveCopies(draft, shard with { Scrub = record }, record, result.Revision);
    }

    private bool MarksReplica(CopyFinding finding) =>
        finding.Verdict != CopyVerdict.None && shard.Replicas.Contains(finding.WorkerId);
}
