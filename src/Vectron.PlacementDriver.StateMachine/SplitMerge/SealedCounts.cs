using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// The last check before the routes change. All copies of each sealed origin must have the same number of vectors, and
/// the successors must have as many together.
/// </summary>
/// <remarks>
/// Each successor's leader has an origin's final count, because it has read that origin after the seal. Another copy
/// has it too if it reports the same index.
/// </remarks>
internal static class SealedCounts
{
    /// <summary>How long the counts may disagree once all successors are complete. That is two heartbeats.</summary>
    public const long PatienceMs = 12_000;

    /// <summary>Explains what does not add up; null if everything does, or the feature level does not ask.</summary>
    public static CodedMessage? FindMismatch(IPlacementState state, ShardReshape reshape)
    {
        if (state.FeatureLevel < Level13.GuardedSplits)
        {
            return null;
        }

        var origins = reshape.Origins.Select(id => state.FindShard(id)!).ToArray();
        if (Array.Find(origins, origin => !HasEqualCopies(state, origin)) is { } unequal)
        {
            return MessageCode.SealedCopiesUnequal.With(unequal.Id);
        }

        var successors = reshape.Successors.Select(id => state.FindShard(id)!).ToArray();
        if (Array.Find(successors, successor => Count(state, successor, successor.LeaderId) is null) is { } uncounted)
        {
            return MessageCode.SuccessorUncounted.With(uncounted.Id);
        }

        // The seal may end before a follower has applied the successor's last command, so indexes need not be equal.
        if (state.FeatureLevel >= Level14.ShortSeals
            && Array.Find(successors, successor => !HasEqualCounts(state, successor)) is { } differing)
        {
            return MessageCode.SealedCopiesUnequal.With(differing.Id);
        }

        var expected = origins.Sum(origin => Count(state, origin, origin.Replicas[0])!.Value);
        var copied = successors.Sum(successor => Count(state, successor, successor.LeaderId)!.Value);
        return copied == expected ? null : MessageCode.SuccessorsDoNotAddUp.With(copied, expected);
    }

    /// <summary>Names a shard whose copies have different counts at one index. No wait can mend that.</summary>
    public static CodedMessage? FindDifference(IPlacementState state, ShardReshape reshape)
    {
        var id = reshape.Origins.Concat(reshape.Successors).FirstOrDefault(id =>
            state.FindShard(id) is { } shard
            && state.GetReplicas(shard).Where(replica => replica.ReportsIndex)
                .GroupBy(replica => replica.AppliedIndex, replica => Count(state, shard, replica.WorkerId))
                .Any(counts => counts.OfType<long>().Distinct().Skip(1).Any()));
        return id == 0 ? null : MessageCode.SealedCopiesUnequal.With(id);
    }

    private static bool HasEqualCopies(IPlacementState state, Shard origin)
    {
        var indexes = state.GetReplicas(origin).Where(each => each.ReportsIndex).Select(each => each.AppliedIndex);
        return HasEqualCounts(state, origin) && indexes.Distinct().Count() <= 1;
    }

    private static bool HasEqualCounts(IPlacementState state, Shard shard) =>
        shard.Replicas.Select(id => Count(state, shard, id)).Distinct().ToArray() is [not null];

    private static long? Count(IPlacementState state, Shard shard, ulong workerId) =>
        state.FindWorker(workerId)?.CountVectors(shard.Id);
}
