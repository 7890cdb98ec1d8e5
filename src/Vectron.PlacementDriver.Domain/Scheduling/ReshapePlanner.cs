using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans splits of shards that exceed the size or query limits, and merges of small neighbouring shards. A pure
/// function of one state.
/// </summary>
/// <remarks>
/// Two shards are merged only if together they stay below half of the split limits, so that the merged shard is not
/// split again. A merge never takes a collection below its initial number of shards.
/// </remarks>
public static class ReshapePlanner
{
    /// <summary>Plans the splits and merges that may start now.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="loads">The loads of the shards in that state.</param>
    /// <returns>Splits before merges, the heaviest first; empty when the settings enable neither.</returns>
    public static ImmutableArray<ReshapeStart> Plan(PlacementSnapshot snapshot, LoadMap loads)
    {
        var context = new PlacementContext(snapshot);
        var freeSlots = snapshot.Settings.MaxReshapes - snapshot.Reshapes.Count;
        return [.. FindNeededReshapes(snapshot, loads).Where(start => ReshapeRule.FindObstacle(context, start) is null).Take(Math.Max(freeSlots, 0))
            .Select(start => start with { Reason = start.Reason.At(snapshot.FeatureLevel) })];
    }

    /// <summary>Finds the most urgent split or merge that is blocked, and the reason; null when there is none.</summary>
    public static (ReshapeStart Start, CodedMessage Obstacle)? FindBlockedReshape(PlacementSnapshot snapshot, LoadMap loads)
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

    private static List<ReshapeStart> FindNeededReshapes(PlacementSnapshot snapshot, LoadMap loads)
    {
        var settings = snapshot.Settings;
        var wanted = new List<ReshapeStart>();
        if (loads.IsKnown && settings.Splits && snapshot.MaySchedule(SchedulingKind.Split))
        {
            wanted.AddRange(FindSplits(loads, settings));
        }

        if (loads.IsKnown && settings.MergeVectors > 0 && snapshot.MaySchedule(SchedulingKind.Merge))
        {
            wanted.AddRange(snapshot.Collections.Values.SelectMany(collection => FindMerges(snapshot, loads, collection)));
        }

        return wanted;
    }

    private static IEnumerable<ReshapeStart> FindSplits(LoadMap loads, ClusterSettings settings)
    {
        var heavy = new List<(Shard Shard, long Vectors, CodedMessage Why)>();
        foreach (var shard in loads.Shards)
        {
            if (FindExceededLimit(loads, settings, shard.Id, divisor: 1) is { } why)
            {
                heavy.Add((shard, loads.VectorsOf(shard.Id), why));
            }
        }

        return heavy.OrderByDescending(one => one.Vectors).ThenBy(one => one.Shard.Id).Select(one => new ReshapeStart(
            ReshapeKind.Split, [one.Shard.Id], [one.Shard.Epoch], one.Shard.Id, one.Why));
    }

    private static IEnumerable<ReshapeStart> FindMerges(
        PlacementSnapshot snapshot, LoadMap loads, Collections.Collection collection)
    {
        var ids = collection.Routes.ShardIds;
        var minShards = collection.ChosenShards ?? snapshot.Settings.ShardsPerCollection;
        var mergesLeft = ids.Length - minShards;
        for (var i = 0; i + 1 < ids.Length && mergesLeft > 0; i++)
        {
            if (!loads.HasReportFor(ids[i]) || !loads.HasReportFor(ids[i + 1]))
            {
                continue;
            }

            var (one, other) = (snapshot.Shards[ids[i]], snapshot.Shards[ids[i + 1]]);
            var combinedVectors = loads.VectorsOf(one.Id) + loads.VectorsOf(other.Id);
            if (combinedVectors <= snapshot.Settings.MergeVectors && FindLimitExceededByMerge(loads, snapshot.Settings, one, other) is null)
            {
                var largerShard = loads.VectorsOf(one.Id) >= loads.VectorsOf(other.Id) ? one : other;
                yield return new ReshapeStart(
                    ReshapeKind.Merge,
                    [one.Id, other.Id],
                    [one.Epoch, other.Epoch],
                    largerShard.Id,
                    MessageCode.PlanMerge.With(one.Id, other.Id, combinedVectors, snapshot.Settings.MergeVectors, collection.Name, ids.Length, minShards));
                i++;
                mergesLeft--;
            }
        }
    }

    private static CodedMessage? FindLimitExceededByMerge(LoadMap loads, ClusterSettings settings, Shard one, Shard other) => FindExceededLimit(
        settings,
        one.Id,
        loads.VectorsOf(one.Id) + loads.VectorsOf(other.Id),
        loads.BytesOf(one.Id) + loads.BytesOf(other.Id),
        loads.MilliQueriesOf(one.Id) + loads.MilliQueriesOf(other.Id),
        divisor: 2);

    private static CodedMessage? FindExceededLimit(LoadMap loads, ClusterSettings settings, ulong shardId, int divisor) => FindExceededLimit(
        settings, shardId, loads.VectorsOf(shardId), loads.BytesOf(shardId), loads.MilliQueriesOf(shardId), divisor);

    // Finds a split limit that the load exceeds. Each limit is first divided by the divisor.
    private static CodedMessage? FindExceededLimit(
        ClusterSettings settings, ulong shardId, long vectors, long bytes, long milliQueries, int divisor)
    {
        if (settings.SplitVectors > 0 && vectors > settings.SplitVectors / divisor)
        {
            return MessageCode.PlanSplitByVectors.With(shardId, vectors, settings.SplitVectors);
        }

        if (settings.SplitMebibytes > 0 && bytes > (settings.SplitMebibytes << 20) / divisor)
        {
            return MessageCode.PlanSplitByBytes.With(shardId, Wording.Bytes(bytes), Wording.Bytes(settings.SplitMebibytes << 20));
        }

        return settings.SplitQueriesPerSecond > 0 && milliQueries > settings.SplitQueriesPerSecond * 1_000 / divisor
            ? MessageCode.PlanSplitByQueries.With(shardId, Wording.Rate(milliQueries), settings.SplitQueriesPerSecond)
            : null;
    }
}
