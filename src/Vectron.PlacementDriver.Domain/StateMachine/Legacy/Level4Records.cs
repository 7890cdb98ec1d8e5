using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// Reads and updates the three lists in which a shard records its copies below feature level 5. A <em>complete</em>
/// copy probably holds all vectors, a <em>proven</em> copy is known to, and a <em>marked</em> copy failed a scrub.
/// While the list of complete copies is null, the initial members count as complete and proven.
/// </summary>
/// <remarks>
/// Level 4 (<see cref="FeatureLevels.ProvenRemovals"/>) adds the list of proven copies. Level 5
/// (<see cref="FeatureLevels.CopyReasons"/>) replaces all three lists with reasons.
/// </remarks>
internal static class Level4Records
{
    extension(Replica replica)
    {
        /// <summary>
        /// Whether the copy has its disk and is recorded as complete, regardless of marks, restarts and
        /// <c>trust_replicas</c>.
        /// </summary>
        public bool HasDiskAndIsRecordedAsComplete => !replica.IsDiskLost && replica.IsRecordedAsComplete;

        /// <summary>Whether the copy is recorded as complete, even if its disk is lost.</summary>
        public bool IsRecordedAsComplete => GetCompleteIds(replica.Shard).AsSpan().Contains(replica.WorkerId);

        /// <summary>
        /// Whether the copy is recorded as proven, regardless of marks, restarts, a lost disk and
        /// <c>trust_replicas</c>.
        /// </summary>
        public bool IsRecordedAsProven => replica.Shard.GetProvenIds(replica.State).AsSpan().Contains(replica.WorkerId);

        /// <summary>
        /// Whether the worker has restarted, and the driver does not know yet which writes it missed.
        /// </summary>
        public bool HasJustRestarted =>
            replica.Worker is { HasJustRestarted: true } && replica.State.FeatureLevel < FeatureLevels.CopyReasons;

        /// <summary>
        /// The <see cref="CopyReason"/> that best matches the lists. It is approximate, because the lists do not record
        /// why a copy is not complete.
        /// </summary>
        public CopyReason DerivedReason
        {
            get
            {
                if (replica.IsMarked)
                {
                    return CopyReason.Lacking;
                }

                if (!replica.IsRecordedAsComplete)
                {
                    var wasAddedByMove = replica.IsNewcomer || replica.IsCatchingUp;
                    return wasAddedByMove ? CopyReason.Late : CopyReason.Gap;
                }

                return replica.IsRecordedAsProven ? CopyReason.None : CopyReason.Doubt;
            }
        }
    }

    /// <summary>The workers whose copies are recorded as proven.</summary>
    public static ImmutableArray<ulong> GetProvenIds(this Shard shard, IPlacementState state)
    {
        if (shard.ProvenCopies is { } provenIds)
        {
            return provenIds;
        }

        if (shard.CompleteCopies is not { } completeIds)
        {
            // Neither list has been written yet.
            return shard.BootstrapMembers;
        }

        if (state.FeatureLevel < FeatureLevels.ProvenRemovals)
        {
            // These levels keep no list of proven copies, and treat every complete copy as proven.
            return completeIds;
        }

        // The list of complete copies was written below level 4, so it may hold guesses. Only true initial members
        // count as proven. An import records even late joiners as initial members, so it leaves no copy proven.
        return shard.WasRestoredOrImported ? [] : KeepInitialMembers(shard, completeIds);
    }

    private static ImmutableArray<ulong> KeepInitialMembers(Shard shard, ImmutableArray<ulong> workerIds) =>
        workerIds.RemoveAll(id => !shard.BootstrapMembers.Contains(id));

    /// <summary>Returns the shard with a replica recorded as proven, and therefore as complete.</summary>
    public static Shard WithLegacyProof(this Shard shard, IPlacementState state, ulong workerId) =>
        shard.WithStatus(state, workerId, isComplete: true, isProven: true).WithoutNewcomer(workerId);

    /// <summary>Returns the shard with a replica recorded as complete. A proof that it had is dropped.</summary>
    public static Shard WithCopyCompleteButUnproven(this Shard shard, IPlacementState state, ulong workerId) =>
        shard.WithStatus(state, workerId, isComplete: true, isProven: false);

    /// <summary>Returns the shard with a replica recorded as neither complete nor proven.</summary>
    public static Shard WithCopyDistrusted(this Shard shard, IPlacementState state, ulong workerId) =>
        shard.WithStatus(state, workerId, isComplete: false, isProven: false);

    /// <summary>Returns the shard with the given worker's copy marked as lacking vectors, or unmarked.</summary>
    public static Shard WithLegacyMark(this Shard shard, ulong workerId, bool isMarked)
    {
        var otherMarkedIds = (shard.MarkedCopies ?? []).Remove(workerId);
        var markedIds = isMarked ? otherMarkedIds.Add(workerId).Sort() : otherMarkedIds;
        return shard with { MarkedCopies = CopyRecords.NullIfEmpty(markedIds) };
    }

    /// <summary>Returns the shard with a leaving replica removed from all three lists.</summary>
    public static Shard WithoutLegacyEntries(this Shard shard, ulong workerId)
    {
        var unmarked = shard.WithLegacyMark(workerId, isMarked: false);
        return unmarked with
        {
            CompleteCopies = shard.CompleteCopies?.Remove(workerId),
            ProvenCopies = shard.ProvenCopies?.Remove(workerId),
        };
    }

    private static ImmutableArray<ulong> GetCompleteIds(Shard shard) => shard.CompleteCopies ?? shard.BootstrapMembers;

    private static Shard WithStatus(
        this Shard shard, IPlacementState state, ulong workerId, bool isComplete, bool isProven)
    {
        var completeIds = CopyRecords.UpdateReplicaList(shard, GetCompleteIds(shard), workerId, isListed: isComplete);
        if (state.FeatureLevel < FeatureLevels.ProvenRemovals)
        {
            return shard with { CompleteCopies = completeIds, ProvenCopies = null };
        }

        var provenIds = CopyRecords.UpdateReplicaList(shard, shard.GetProvenIds(state), workerId, isListed: isProven);
        return shard with { CompleteCopies = completeIds, ProvenCopies = provenIds };
    }
}
