using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Records in a shard how far its copies are trusted. Each method returns the updated shard.
internal partial class CopyRules
{
    /// <summary>Records <see cref="CopyReason.Late"/> against a replica that is about to be added.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="workerId">The replica's worker.</param>
    /// <param name="isNewcomer">Whether the replica is expendable, because nothing has ever relied on it.</param>
    public virtual Shard WithUnprovenCopy(PlacementDraft draft, Shard shard, ulong workerId, bool isNewcomer)
    {
        var updated = shard.WithReason(draft, workerId, CopyReason.Late);
        return isNewcomer ? updated.WithNewcomer(workerId) : updated;
    }

    /// <summary>Records that only the given replicas of an imported shard are proven. The others are late.</summary>
    public virtual Shard WithOriginalMembers(Shard shard, ImmutableArray<ulong> originalIds)
    {
        var lateIds = shard.Replicas.Except(originalIds).Order();

        // With revision 0, no scrub is too old to clear the record.
        return shard with { CopyRecords = [.. lateIds.Select(id => new CopyRecord(id, CopyReason.Late, Revision: 0))] };
    }

    /// <summary>Records a scrub's mark in place of any other reason.</summary>
    public virtual Shard WithMark(Shard shard, CopyRecord mark) => shard.WithReasonRecord(mark.WorkerId, mark);

    /// <summary>
    /// Records a replica as proven, and so no longer as a newcomer. A member's copy is proven by having no record
    /// against it. For a marked replica, call <see cref="CopyTrust.WithoutReason"/> first.
    /// </summary>
    public virtual Shard WithProof(IPlacementState state, Shard shard, ulong workerId) =>
        shard.WithReasonRecord(workerId, record: null).WithoutNewcomer(workerId);

    /// <summary>
    /// Records new conditions for removing surplus replicas: earlier scrubs no longer count, and
    /// <paramref name="acceptsLoss"/> says whether the scrub is waived. A shard without a surplus stores no conditions.
    /// </summary>
    public virtual Shard WithSurplusConditions(PlacementDraft draft, Shard shard, bool acceptsLoss)
    {
        if (shard.Replicas.Length <= shard.ReplicationFactor)
        {
            return shard.Surplus is null ? shard : shard with { Surplus = null };
        }

        // Every scrub so far began before the next revision.
        var scrubsCountFromRevision = draft.NextRevision;
        return shard with { Surplus = new Surplus(scrubsCountFromRevision, acceptsLoss) };
    }

    /// <summary>Records that earlier scrubs no longer allow a surplus replica to leave. A waiver stays.</summary>
    public Shard RequireNewScrub(PlacementDraft draft, Shard shard) =>
        WithSurplusConditions(draft, shard, acceptsLoss: shard.Surplus is { AcceptsLoss: true });
}
