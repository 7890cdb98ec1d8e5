using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Reads and updates the three lists in which a shard records its copies up to feature level 4. A copy is recorded as
/// <em>complete</em> if it probably holds all vectors, as <em>proven</em> if it is known to, and as <em>marked</em> if
/// it failed a scrub.
/// </summary>
/// <remarks>
/// Level 4 (<see cref="Level4.ProvenRemovals"/>) adds the list of proven copies. Level 5
/// (<see cref="Level5.CopyReasons"/>) replaces all three lists with reasons.
/// </remarks>
internal static class Level4Records
{
    // Until the list is first written, the initial members count as complete.
    private static ImmutableArray<ulong> GetCompleteIds(Shard shard) => shard.CompleteCopies ?? shard.BootstrapMembers;

    /// <summary>The workers whose copies are recorded as proven.</summary>
    public static ImmutableArray<ulong> GetProvenIds(this Shard shard, IPlacementState state) =>
        shard.ProvenCopies ?? InferProvenIds(shard, state);

    private static ImmutableArray<ulong> InferProvenIds(Shard shard, IPlacementState state)
    {
        if (shard.CompleteCopies is not { } completeIds)
        {
            return shard.BootstrapMembers;
        }

        if (state.FeatureLevel < Level4.ProvenRemovals)
        {
            // These levels treat every complete copy as proven.
            return completeIds;
        }

        if (shard.WasRestoredOrImported)
        {
            // An import records even late joiners as initial members, and a restored shard looks like an imported one.
            return [];
        }

        // The list was written before the upgrade to level 4, so it may hold guesses about the members added later.
        return KeepInitialMembers(shard, completeIds);
    }

    private static ImmutableArray<ulong> KeepInitialMembers(Shard shard, ImmutableArray<ulong> workerIds) =>
        workerIds.RemoveAll(id => !shard.BootstrapMembers.Contains(id));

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
            replica.Worker is { HasJustRestarted: true } && replica.State.FeatureLevel < Level5.CopyReasons;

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

    /// <summary>Returns the shard with a replica recorded as complete and proven, and no longer a newcomer.</summary>
    public static Shard WithLegacyProof(this Shard shard, IPlacementState state, ulong workerId) =>
        shard.WithStatus(state, workerId, isComplete: true, isProven: true).WithoutNewcomer(workerId);

    /// <summary>Returns the shard with a replica recorded as complete but not proven, whatever it was before.</summary>
    public static Shard WithLegacyDoubt(this Shard shard, IPlacementState state, ulong workerId) =>
        shard.WithStatus(state, workerId, isComplete: true, isProven: false);

    /// <summary>Returns the shard with a replica recorded as neither complete nor proven.</summary>
    public static Shard WithLegacyDistrust(this Shard shard, IPlacementState state, ulong workerId) =>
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

    private static Shard WithStatus(
        this Shard shard, IPlacementState state, ulong workerId, bool isComplete, bool isProven)
    {
        var completeIds = CopyRecords.UpdateReplicaList(shard, GetCompleteIds(shard), workerId, isListed: isComplete);
        if (state.FeatureLevel < Level4.ProvenRemovals)
        {
            return shard with { CompleteCopies = completeIds, ProvenCopies = null };
        }

        var provenIds = CopyRecords.UpdateReplicaList(shard, shard.GetProvenIds(state), workerId, isListed: isProven);
        return shard with { CompleteCopies = completeIds, ProvenCopies = provenIds };
    }
}
