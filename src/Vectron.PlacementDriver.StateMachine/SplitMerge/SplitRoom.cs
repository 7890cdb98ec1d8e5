using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>Decides whether the disks and the search-only workers' list have room for a split or merge.</summary>
internal static class SplitRoom
{
    // On real workers, the successors and their logs took 1.2 times the disk of their origin.
    private const int SuccessorPercent = 120;

    /// <summary>Explains what lacks room for a whole request; null if nothing does.</summary>
    public static CodedMessage? FindShortageOfRequest(
        IPlacementState state, Shard[] origins, int shardCount, bool isForced)
    {
        var largest = origins.OrderByDescending(origin => ReplicaSize.GetReportedBytes(state, origin));
        return FindFullDisks(state, origins, [.. largest.Take(state.Settings.MaxReshapes)], isForced)
            ?? FindFullSearchList(state, origins[0], shardCount);
    }

    /// <summary>Explains what lacks room for one more split or merge beside the running ones; else null.</summary>
    public static CodedMessage? FindShortageAtStart(IPlacementState state, ReshapeStart start, Shard[] origins)
    {
        var copiedNow = state.Reshapes.Values.SelectMany(reshape => reshape.Origins).Select(id => state.FindShard(id)!);
        var isForced = SplitRequest.Find(state, origins[0].Id)?.IsForced == true;
        var formingCount = state.Reshapes.Values.Sum(reshape => reshape.Successors.Length);
        var addedCount = start.Kind == ReshapeKind.Merge ? 0 : formingCount + ReshapeRule.CountSuccessors(state, start);
        return FindFullDisks(state, origins, [.. origins, .. copiedNow], isForced)
            ?? FindFullSearchList(state, origins[0], addedCount);
    }

    /// <summary>Names the workers whose disks have reached the high-water mark while successors copy.</summary>
    public static CodedMessage? FindShortageWhileCopying(IPlacementState state, ShardReshape reshape)
    {
        if (state.FeatureLevel < Level14.SplitLimits || reshape.Phase != ReshapePhase.Copying)
        {
            return null;
        }

        Shard[] origins = [.. reshape.Origins.Select(id => state.FindShard(id)!)];
        var full = FindFullWorkers(state, origins, copiedAtOnce: [], getBytes: _ => 0);
        return full.IsEmpty ? null : MessageCode.DisksTooFullToSplit.With(full);
    }

    private static CodedMessage? FindFullDisks(
        IPlacementState state, Shard[] origins, Shard[] copiedAtOnce, bool isForced)
    {
        var full = FindFullWorkers(state, origins, copiedAtOnce, shard => ReplicaSize.GetReportedBytes(state, shard));
        if (!full.IsEmpty)
        {
            return MessageCode.DisksTooFullToSplit.With(full);
        }

        if (isForced || state.FeatureLevel < Level14.SplitLimits)
        {
            return null;
        }

        var disks = new DiskEstimator(state);
        full = FindFullWorkers(
            state, origins, copiedAtOnce, shard => disks.GetPlausibleBytes(shard) / 100 * SuccessorPercent);
        return full.IsEmpty ? null : MessageCode.DisksMayBeTooFullToSplit.With(full);
    }

    private static ImmutableArray<ulong> FindFullWorkers(
        IPlacementState state, Shard[] origins, Shard[] copiedAtOnce, Func<Shard, long> getBytes)
    {
        var bytes = Array.ConvertAll(copiedAtOnce, shard => (shard.Id, Count: getBytes(shard)));
        return SplitGuards.FindWorkerIds(state, origins, (_, worker) => !DiskSpaceDecider.HasRoomFor(
            state, worker, bytes.Where(shard => worker.Hosts(shard.Id)).Sum(shard => shard.Count)));
    }

    private static CodedMessage? FindFullSearchList(IPlacementState state, Shard origin, int addedCount) =>
        state.FeatureLevel >= Level14.SplitLimits
        && addedCount > 0
        && AssignmentListSize.FindSearchOnlyWorkerOverLimit(
            state, origin.Collection, Enumerable.Repeat(origin.Replicas, addedCount)) is { } worker
            ? MessageCode.SplitOverfillsSearchList.With(worker.Id, state.ShardCount)
            : null;
}
