using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Records in a shard that a copy has lost trust, or has gained it.</summary>
/// <remarks>
/// A move proves its target if a trusted copy has sent it all vectors (<c>Move.SentVectors</c>). So when a copy that
/// may have been the sender loses trust, the move loses that proof.
/// The calls with "Legacy" in their names clear lists that today's shards do not have.
/// </remarks>
internal static class CopyTrust
{
    private const int MostOfSamplePercent = 90;

    /// <summary>
    /// Returns the shard with a reason recorded against a copy. If the copy already has a stronger reason, that reason
    /// stays, and only its revision is renewed.
    /// </summary>
    public static Shard WithReason(this Shard shard, PlacementDraft draft, ulong workerId, CopyReason reason)
    {
        // A scrub cannot clear a record whose revision is later than the scrub's start. So a record with the next
        // revision outlasts every scrub that has already begun.
        var nextRevision = draft.NextRevision;
        var record = new CopyRecord(workerId, reason, nextRevision);
        if (shard.FindReasonRecord(workerId) is { } earlier && earlier.Reason >= reason)
        {
            record = earlier with { Revision = nextRevision };
        }

        var updated = shard.WithReasonRecord(workerId, record);

        // The leader sends its copy to a move's target, unless the target itself has become the leader.
        var isSender = shard.LeaderId == workerId && shard.Move?.TargetId != workerId;
        return isSender ? updated.WithoutProofByMove() : updated;
    }

    /// <summary>Returns the shard with a copy marked according to a scrub's finding.</summary>
    /// <remarks>
    /// A finding without a verdict neither adds nor clears a mark. It only updates whether an already marked copy held
    /// most of the sample.
    /// </remarks>
    public static Shard WithFinding(this Shard shard, PlacementDraft draft, CopyFinding finding)
    {
        var workerId = finding.WorkerId;
        var heldMost = finding.HeldPercent >= MostOfSamplePercent;
        if (finding.Verdict == CopyVerdict.None)
        {
            return shard.FindReasonRecord(workerId) is { } earlier && CopyRecords.IsMark(earlier.Reason)
                ? shard.WithReasonRecord(workerId, earlier with { HeldMost = heldMost })
                : shard;
        }

        // The latest verdict always counts. So unlike in WithReason, Stale replaces the stronger reason Lacking.
        var reason = finding.Verdict == CopyVerdict.Stale ? CopyReason.Stale : CopyReason.Lacking;
        var mark = new CopyRecord(workerId, reason, draft.NextRevision, heldMost)
        {
            Origin = FindOrigin(draft, shard, finding),
        };
        var marked = draft.CopyRules.WithMark(shard, mark);

        // A scrub finds damage only afterwards, so any replica may have led and sent the damaged copy in the meantime.
        var mayHaveBeenSender = shard.Replicas.Contains(workerId);
        var updated = mayHaveBeenSender ? marked.WithoutProofByMove() : marked;
        return updated.WithMissingVector(workerId, finding.VectorId);
    }

    // A repeated verdict does not make a mark younger. Only a finding of level 13 can say that a copy only lacks.
    private static MarkOrigin? FindOrigin(PlacementDraft draft, Shard shard, CopyFinding finding)
    {
        if (shard.FindReasonRecord(finding.WorkerId) is { } earlier && CopyRecords.IsMark(earlier.Reason))
        {
            return earlier.Origin;
        }

        return finding.OnlyLacks == true ? new MarkOrigin(shard.Epoch, draft.ClockUnixMs) : null;
    }

    /// <summary>Returns the shard with a move that no longer proves its target.</summary>
    public static Shard WithoutProofByMove(this Shard shard) =>
        shard.Move is { SentVectors: true } move ? shard with { Move = move with { SentVectors = false } } : shard;

    /// <inheritdoc cref="CopyRules.WithProof"/>
    public static Shard WithProof(this Shard shard, IPlacementState state, ulong workerId) =>
        state.CopyRules.WithProof(state, shard, workerId).WithoutUnneededRepair(state);

    /// <summary>
    /// Returns the shard without a copy's reason, even if it is a mark, and without the vector that the copy lacked.
    /// </summary>
    public static Shard WithoutReason(this Shard shard, ulong workerId) =>
        shard.WithReasonRecord(workerId, record: null)
            .WithLegacyMark(workerId, isMarked: false)
            .WithMissingVector(workerId, vectorId: null);

    /// <summary>Returns the shard with a worker taken off all lists about copies.</summary>
    public static Shard WithoutRecordsOfCopy(this Shard shard, ulong workerId) =>
        shard.WithoutReason(workerId)
            .WithoutLegacyEntries(workerId)
            .WithPoorIndex(workerId, isPoor: false)
            .WithoutNewcomer(workerId)
            .WithoutRepairRecords(workerId)
            .WithoutMemberLackingWrites(workerId);

    /// <summary>Returns the shard without any record of a replica that is being removed.</summary>
    public static Shard WithoutCopy(this Shard shard, ulong workerId)
    {
        var cleared = shard.WithoutRecordsOfCopy(workerId);

        // Replicas still includes the leaving replica.
        var remainingCount = shard.Replicas.Length - 1;
        var stillHasSurplus = remainingCount > shard.ReplicationFactor;

        // Shard.Surplus says which scrub a trim needs. It is cleared once no replica is left to trim.
        return stillHasSurplus ? cleared : cleared with { Surplus = null, IsSurplusFromMove = null };
    }
}
