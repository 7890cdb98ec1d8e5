using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// Reads and updates the three lists in which a shard records its copies below feature level 5. A <em>complete</em>
/// copy probably holds all vectors, a <em>proven</em> copy is known to, and a <em>marked</em> copy failed a scrub.
/// While the list of complete copies is null, the initial members count as complete and proven.
/// </summary>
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

        /// <summary>Whether the copy is recorded as proven, regardless of marks, restarts, a lost disk and <c>trust_replicas</c>.</summary>
        public bool IsRecordedAsProven => replica.Shard.GetProvenIds(replica.State).AsSpan().Contains(replica.WorkerId);

        /// <summary>Whether the worker has restarted, and the driver does not know yet which writes it missed.</summary>
        public bool HasJustRestarted => replica.Worker is { HasJustRestarted: true } && replica.State.FeatureLevel < FeatureLevels.CopyReasons;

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

        // The shard's list of complete copies dates from a lower level, so it may hold guesses. Of its entries, only
        // the initial members count as proven.
        return KeepKnownInitialMembers(shard, completeIds);
    }

    /// <summary>Returns the shard with a replica recorded as proven, and therefore as complete.</summary>
    public static Shard WithLegacyProof(this Shard shard, IPlacementState state, ulong workerId) =>
        shard.WithStatus(state, workerId, isComplete: true, isProven: true).WithoutNewcomer(workerId);

    /// <summary>
    /// Returns the shard without a replica's proof, and with a guess of whether the replica is complete.
    /// </summary>
    public static Shard WithGuess(this Shard shard, IPlacementState state, ulong workerId, bool isComplete) =>
        shard.WithStatus(state, workerId, isComplete, isProven: false);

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

    private static ImmutableArray<ulong> KeepKnownInitialMembers(Shard shard, ImmutableArray<ulong> completeIds)
    {
        // An import raises the epoch by this large amount. A restore and the end of a freeze do the same, so their
        // shards are treated as imported too.
        var mayBeImported = shard.Epoch >= EpochBump.Increment;
        if (mayBeImported)
        {
            // An import records all replicas as initial members, even those that joined late, so none is proven.
            return [];
        }

        return completeIds.RemoveAll(id => !shard.BootstrapMembers.Contains(id));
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
