using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Maintains the lists in which a shard records what is known about its copies.</summary>
public static class CopyRecords
{
    /// <summary>The workers whose copies a scrub has marked, ascending. Includes search-only workers.</summary>
    public static ImmutableArray<ulong> GetMarkedWorkerIds(this Shard shard) => shard.MarkedCopies ?? [];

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

    /// <summary>The workers whose replicas have a poor index, ascending.</summary>
    internal static ImmutableArray<ulong> GetPoorIndexWorkerIds(this Shard shard) => shard.PoorIndexes ?? [];

    /// <summary>The ids of the vectors that marked copies lacked.</summary>
    public static IEnumerable<string> GetMissingVectorIds(this Shard shard) => (shard.MissingVectors ?? []).Select(vector => vector.Id);

    /// <summary>The workers whose copies are recorded as proven. Below feature level 4, a guess counts as proof.</summary>
    internal static ImmutableArray<ulong> GetProvenIds(this Shard shard, IPlacementState state) => shard switch
    {
        { ProvenCopies: { } provenIds } => provenIds,
        { CompleteCopies: null } => shard.BootstrapMembers,
        { CompleteCopies: { } completeIds } when state.FeatureLevel < FeatureLevels.ProvenRemovals => completeIds,

        // The list is from before the upgrade, so a short log may have proven any replica that joined later. After an
        // import, even the initial members may have joined later. An import looks like a restore here.
        { Epoch: >= EpochBump.Increment } => [],
        { CompleteCopies: { } completeIds } => completeIds.RemoveAll(id => !shard.BootstrapMembers.Contains(id)),
    };

    /// <summary>Returns the shard with a replica recorded as proven, and therefore as complete.</summary>
    internal static Shard WithProof(this Shard shard, IPlacementState state, ulong workerId) =>
        shard.WithStatus(state, workerId, isComplete: true, isProven: true).WithoutNewcomer(workerId);

    /// <summary>Returns the shard with a replica recorded as not proven, and as probably complete or not.</summary>
    internal static Shard WithGuess(this Shard shard, IPlacementState state, ulong workerId, bool isComplete) =>
        shard.WithStatus(state, workerId, isComplete, isProven: false);

    /// <summary>Returns the shard with a replica that is about to be added recorded as a newcomer.</summary>
    internal static Shard WithNewcomer(this Shard shard, IPlacementState state, ulong workerId) =>
        state.FeatureLevel < FeatureLevels.ProvenRemovals ? shard : shard with { Newcomers = (shard.Newcomers ?? []).Add(workerId).Sort() };

    /// <summary>Returns the shard with the given worker's copy marked as lacking vectors, or unmarked.</summary>
    internal static Shard WithMark(this Shard shard, ulong workerId, bool isMarked, string? missingVectorId = null)
    {
        var otherMarkedIds = (shard.MarkedCopies ?? []).Remove(workerId);
        var otherMissingVectors = (shard.MissingVectors ?? []).RemoveAll(vector => vector.WorkerId == workerId);
        return shard with
        {
            MarkedCopies = isMarked ? otherMarkedIds.Add(workerId).Sort() : otherMarkedIds.IsEmpty ? null : otherMarkedIds,
            MissingVectors = missingVectorId is not null ? otherMissingVectors.Add(new(workerId, missingVectorId)) : otherMissingVectors.IsEmpty ? null : otherMissingVectors,
        };
    }

    /// <summary>Returns the shard with the index of the given worker's replica recorded as poor or good.</summary>
    internal static Shard WithPoorIndex(this Shard shard, ulong workerId, bool isPoor) => shard with
    {
        PoorIndexes = SetMember(shard, shard.PoorIndexes ?? [], workerId, isPoor) is [_, ..] ids ? ids : null,
    };

    /// <summary>Returns the shard without any record of a replica that is being removed.</summary>
    internal static Shard WithoutCopy(this Shard shard, ulong workerId) =>
        shard.WithMark(workerId, isMarked: false).WithPoorIndex(workerId, isPoor: false).WithoutNewcomer(workerId) with
        {
            CompleteCopies = shard.CompleteCopies?.Remove(workerId),
            ProvenCopies = shard.ProvenCopies?.Remove(workerId),
        };

    private static Shard WithStatus(this Shard shard, IPlacementState state, ulong workerId, bool isComplete, bool isProven) => shard with
    {
        CompleteCopies = SetMember(shard, shard.CompleteCopies ?? shard.BootstrapMembers, workerId, isComplete),
        ProvenCopies = state.FeatureLevel < FeatureLevels.ProvenRemovals ? null : SetMember(shard, shard.GetProvenIds(state), workerId, isProven),
    };

    private static Shard WithoutNewcomer(this Shard shard, ulong workerId) =>
        shard with { Newcomers = shard.Newcomers?.Remove(workerId) is { IsEmpty: false } otherIds ? otherIds : null };

    private static ImmutableArray<ulong> SetMember(Shard shard, ImmutableArray<ulong> ids, ulong workerId, bool isMember) =>
        [.. shard.Replicas.Where(id => id == workerId ? isMember : ids.Contains(id)).Order()];
}
