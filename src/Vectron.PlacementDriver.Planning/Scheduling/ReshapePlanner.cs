using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Decides which shards to split or merge. Shards that exceed the size or query limits are split, and small
/// neighbouring shards are merged. The plan is a pure function of the state.
/// </summary>
public static class ReshapePlanner
{
    private const long BytesPerMebibyte = 1024 * 1024;

    /// <summary>Plans the splits and merges that may start now.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="loads">The loads of the shards in that state.</param>
    /// <returns>The splits, largest shard first, and then the merges; empty if the settings enable neither.</returns>
    public static ImmutableArray<ReshapeStart> Plan(PlacementSnapshot snapshot, LoadMap loads) =>
        Plan(snapshot, loads, allowsSplits: true);

    /// <summary>Plans like <see cref="Plan(PlacementSnapshot, LoadMap)"/>, but can leave out the splits.</summary>
    public static ImmutableArray<ReshapeStart> Plan(PlacementSnapshot snapshot, LoadMap loads, bool allowsSplits)
    {
        var context = new PlacementContext(snapshot);
        var freeSlots = Math.Max(snapshot.Settings.MaxReshapes - snapshot.Reshapes.Count, 0);
        var starts = FindNeededReshapes(snapshot, loads)
            .Where(start => allowsSplits || start.Kind != ReshapeKind.Split)
            .Where(start => ReshapeRule.FindObstacle(context, start) is null)
            .Take(freeSlots)
            .Select(start => start with { Reason = start.Reason.ToFeatureLevel(snapshot.FeatureLevel) });
        return [.. starts];
    }

    /// <summary>Finds the most urgent split or merge that is blocked, and the reason; null when there is none.</summary>
    public static (ReshapeStart Start, CodedMessage Obstacle)? FindBlockedReshape(
        PlacementSnapshot snapshot, LoadMap loads)
    {
        var context = new PlacementContext(snapshot);
        foreach (var start in FindNeededReshapes(snapshot, loads))
        {
            if (ReshapeRule.FindObstacle(context, start) is { } obstacle)
            {
                return (start, obstacle);
            }
        }

        return null;
    }

    /// <summary>Finds all splits and merges that the settings call for, whether or not they can start.</summary>
    internal static List<ReshapeStart> FindNeededReshapes(PlacementSnapshot snapshot, LoadMap loads)
    {
        var settings = snapshot.Settings;
        var maySplit = snapshot.MaySchedule(SchedulingKind.Split);
        List<ReshapeStart> reshapes = maySplit
            ? [.. snapshot.Collections.Values.SelectMany(collection => FindRequestedSplits(snapshot, collection))]
            : [];
        if (!loads.HasAnyReports)
        {
            return reshapes;
        }

        if (settings.HasSplitLimit && maySplit)
        {
            reshapes.AddRange(FindSplits(loads, settings).Where(start => !SplitGuards.IsRequested(snapshot, start)));
        }

        var isMergingEnabled = settings.MergeVectors > 0;
        if (isMergingEnabled && snapshot.MaySchedule(SchedulingKind.Merge))
        {
            foreach (var collection in snapshot.Collections.Values)
            {
                reshapes.AddRange(FindMerges(snapshot, loads, collection));
            }
        }

        return reshapes;
    }

    /// <summary>Finds the splits that an operator has asked for, and that have not begun.</summary>
    internal static IEnumerable<ReshapeStart> FindRequestedSplits(PlacementSnapshot snapshot, Collection collection) =>
        collection.Split is not { } request
            ? []
            : request.Origins.Select(id => snapshot.Shards[id])
                .Where(shard => shard.ReshapeId == 0)
                .Select(shard => CreateSplit(shard, MessageCode.PlanRequestedSplit.With(request.Shards)));

    /// <summary>Finds the origins of the next splits and merges that lack only a scrub.</summary>
    internal static IEnumerable<ulong> FindOriginsToScrub(PlacementSnapshot snapshot, IEnumerable<ReshapeStart> starts)
    {
        var context = new PlacementContext(snapshot);
        return starts.Where(start => ReshapeRule.FindObstacle(context, start)?.Code == MessageCode.SplitAwaitsScrub)
            .Take(snapshot.Settings.MaxReshapes)
            .SelectMany(start => start.Origins);
    }

    private static IEnumerable<ReshapeStart> FindSplits(LoadMap loads, ClusterSettings settings)
    {
        var shardsToSplit = new List<(Shard Shard, long Vectors, CodedMessage Reason)>();
        foreach (var shard in loads.Shards)
        {
            var load = GetLoad(loads, shard);
            if (FindSplitReason(settings, shard.Id, load) is { } reason)
            {
                shardsToSplit.Add((shard, load.Vectors, reason));
            }
        }

        return shardsToSplit
            .OrderByDescending(entry => entry.Vectors)
            .ThenBy(entry => entry.Shard.Id)
            .Select(entry => CreateSplit(entry.Shard, entry.Reason));
    }

    // Both halves stay on the workers of the shard that is split.
    private static ReshapeStart CreateSplit(Shard shard, CodedMessage reason) =>
        new(ReshapeKind.Split, [shard.Id], [shard.Epoch], HostsOfId: shard.Id, reason);

    private static IEnumerable<ReshapeStart> FindMerges(
        PlacementSnapshot snapshot, LoadMap loads, Collection collection)
    {
        var settings = snapshot.Settings;
        var ids = collection.Routes.ShardIds;

        // A merge never takes a collection below its initial number of shards.
        var minShards = collection.ChosenShards ?? settings.ShardsPerCollection;
        var remainingMerges = ids.Length - minShards;
        for (var i = 0; i + 1 < ids.Length && remainingMerges > 0; i++)
        {
            if (!loads.HasReportFor(ids[i]) || !loads.HasReportFor(ids[i + 1]))
            {
                continue;
            }

            var left = snapshot.Shards[ids[i]];
            var right = snapshot.Shards[ids[i + 1]];
            var mergedVectors = loads.GetVectorCount(left.Id) + loads.GetVectorCount(right.Id);
            if (mergedVectors > settings.MergeVectors || WouldExceedHalfOfSplitLimit(loads, settings, left, right))
            {
                continue;
            }

            var reason = MessageCode.PlanMerge.With(
                left.Id, right.Id, mergedVectors, settings.MergeVectors, collection.Name, ids.Length, minShards);
            yield return CreateMerge(loads, left, right, reason);
            remainingMerges--;

            // Skip the right shard, because a shard can be part of only one merge.
            i++;
        }
    }

    // A merged shard must stay well below the split limits, so that it is not split again.
    private static bool WouldExceedHalfOfSplitLimit(LoadMap loads, ClusterSettings settings, Shard left, Shard right)
    {
        var mergedLoad = GetLoad(loads, left).Plus(GetLoad(loads, right));
        var limits = GetSplitLimits(settings);
        return ExceedsHalf(mergedLoad.Vectors, limits.Vectors)
            || ExceedsHalf(mergedLoad.Bytes, limits.Bytes)
            || ExceedsHalf(mergedLoad.MilliQueryRate, limits.MilliQueryRate);
    }

    private static ReshapeStart CreateMerge(LoadMap loads, Shard left, Shard right, CodedMessage reason)
    {
        // The merged shard stays on the workers of the larger shard.
        var larger = loads.GetVectorCount(left.Id) >= loads.GetVectorCount(right.Id) ? left : right;
        return new(ReshapeKind.Merge, [left.Id, right.Id], [left.Epoch, right.Epoch], HostsOfId: larger.Id, reason);
    }

    private static CodedMessage? FindSplitReason(ClusterSettings settings, ulong shardId, Load load)
    {
        var limits = GetSplitLimits(settings);
        if (Exceeds(load.Vectors, limits.Vectors))
        {
            return MessageCode.PlanSplitByVectors.With(shardId, load.Vectors, limits.Vectors);
        }

        if (Exceeds(load.Bytes, limits.Bytes))
        {
            var size = Wording.FormatBytes(load.Bytes);
            return MessageCode.PlanSplitByBytes.With(shardId, size, Wording.FormatBytes(limits.Bytes));
        }

        if (Exceeds(load.MilliQueryRate, limits.MilliQueryRate))
        {
            var queryRate = Wording.FormatQueryRate(load.MilliQueryRate);
            return MessageCode.PlanSplitByQueries.With(shardId, queryRate, settings.SplitQueriesPerSecond);
        }

        return null;
    }

    // A limit of 0 is switched off.
    private static Load GetSplitLimits(ClusterSettings settings) => new(
        Vectors: settings.SplitVectors,
        Bytes: settings.SplitMebibytes * BytesPerMebibyte,
        MilliQueryRate: settings.SplitQueriesPerSecond * 1_000);

    private static bool Exceeds(long value, long limit) => limit > 0 && value > limit;

    private static bool ExceedsHalf(long value, long limit) => limit > 0 && value > limit / 2;

    private static Load GetLoad(LoadMap loads, Shard shard) =>
        new(loads.GetVectorCount(shard.Id), loads.GetBytes(shard.Id), loads.GetMilliQueryRate(shard.Id));

    private readonly record struct Load(long Vectors, long Bytes, long MilliQueryRate)
    {
        public Load Plus(Load other) =>
            new(Vectors + other.Vectors, Bytes + other.Bytes, MilliQueryRate + other.MilliQueryRate);
    }
}
