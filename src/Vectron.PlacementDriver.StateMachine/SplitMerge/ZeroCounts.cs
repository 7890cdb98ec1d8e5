using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Decides whether counts of 0 can be believed. A worker that cannot walk its keys counts none and copies none, so its
/// empty successors add up, and the origin would be deleted.
/// </summary>
internal static class ZeroCounts
{
    /// <summary>Whether all replicas of a shard count no vectors.</summary>
    public static bool AreReported(IPlacementState state, Shard shard) =>
        shard.Replicas.All(id => state.FindWorker(id)?.CountVectors(shard.Id) == 0);

    /// <summary>Explains why the counts of 0 that a shard has do not allow a split or merge; null if they do.</summary>
    public static CodedMessage? FindDoubt(IPlacementState state, Shard shard)
    {
        if (state.FeatureLevel < Level14.DoubtedZeros || IsKnownToBeEmpty(state, shard))
        {
            return null;
        }

        if (AreContradicted(state, shard))
        {
            return MessageCode.CountsOfZeroDoubted.With(shard.Id);
        }

        // The counts may be older than the scrub.
        return SplitGuards.HasFreshScrub(state, shard)
            ? MessageCode.NextHeartbeat.With()
            : MessageCode.SplitAwaitsScrub.With(shard.Id, shard.Collection);
    }

    /// <summary>Whether all replicas count 0, although a scrub that still holds has found vectors before.</summary>
    public static bool AreContradicted(IPlacementState state, Shard shard) =>
        shard.Scrub is { WasEmpty: null, ComparedRevision: > 0 } scrub
        && AreReported(state, shard)
        && (SplitGuards.HasFreshScrub(state, shard) || !WasWrittenSince(state, shard, scrub))
        && state.GetReplicas(shard).All(replica => replica.Worker!.LastHeartbeatUnixMs > scrub.ComparedUnixMs
            && replica.Worker.RegisteredUnixMs <= scrub.ComparedUnixMs);

    /// <summary>The value of <see cref="ShardReshape.EmptyAtIndex"/> for these origins.</summary>
    public static ulong? FindIndexIfEmpty(IPlacementState state, ImmutableArray<Shard> origins) =>
        state.FeatureLevel >= Level14.DoubtedZeros && origins.All(origin => AreReported(state, origin))
            ? origins.Aggregate(0UL, (sum, origin) => unchecked(sum + CopyProof.GetHighestAppliedIndex(state, origin)))
            : null;

    /// <summary>Whether the origins count 0 now, although they had vectors or writes since the reshape began.</summary>
    public static bool HaveBecomeDoubtful(IPlacementState state, ShardReshape reshape)
    {
        if (FindIndexIfEmpty(state, [.. reshape.Origins.Select(id => state.FindShard(id)!)]) is not { } index)
        {
            return false;
        }

        // The seal itself raises the index.
        return reshape.EmptyAtIndex is null || (reshape.Phase == ReshapePhase.Copying && index > reshape.EmptyAtIndex);
    }

    private static bool IsKnownToBeEmpty(IPlacementState state, Shard shard) =>
        CopyProof.WasNeverWrittenTo(state, shard)
        || (shard.Scrub is { WasEmpty: true } scrub
            && shard.Replicas.All(scrub.ComparedIds.Contains)
            && state.ClockUnixMs - scrub.VisitUnixMs <= SplitGuards.ScrubLifetimeMs
            && !WasWrittenSince(state, shard, scrub));

    private static bool WasWrittenSince(IPlacementState state, Shard shard, ScrubRecord scrub) =>
        CopyProof.GetHighestAppliedIndex(state, shard) > scrub.AppliedIndex;
}
