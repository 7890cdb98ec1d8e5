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
/// Decides which shards to split or merge. Shards that exceed the size or query limits are split, and small
/// neighbouring shards are merged. The plan is a pure function of the state.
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
    /// <returns>The splits, largest shard first, and then the merges; empty if the settings enable neither.</returns>
    public static ImmutableArray<ReshapeStart> Plan(PlacementSnapshot snapshot, LoadMap loads)
    {
        var context = new PlacementContext(snapshot);
        var freeSlots = snapshot.Settings.MaxReshapes - snapshot.Reshapes.Count;
        return [.. FindNeededReshapes(snapshot, loads).Where(start => ReshapeRule.FindObstacle(context, start) is null).Take(Math.Max(freeSlots, 0))
            .Select(start => start with { Reason = start.Reason.ToFeatureLevel(snapshot.FeatureLevel) })];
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
        var reshapes = new List<ReshapeStart>();
        if (loads.HasAnyReports && settings.HasSplitLimit && snapshot.MaySchedule(SchedulingKind.Split))
        {
            reshapes.AddRange(FindSplits(loads, settings));
        }

        if (loads.HasAnyReports && settings.MergeVectors > 0 && snapshot.MaySchedule(SchedulingKind.Merge))
        {
            reshapes.AddRange(snapshot.Collections.Values.SelectMany(collection => FindMerges(snapshot, loads, collection)));
        }

        return reshapes;
    }

    private static IEnumerable<ReshapeStart> FindSplits(LoadMap loads, ClusterSettings settings)
    {
        var shardsToSplit = new List<(Shard Shard, long Vectors, CodedMessage Reason)>();
        foreach (var shard in loads.Shards)
        {
            if (FindExceededLimit(loads, settings, shard.Id, limitDivisor: 1) is { } reason)
            {
                shardsToSplit.Add((shard, loads.GetVectorCount(shard.Id), reason));
            }
        }

        return shardsToSplit.OrderByDescending(entry => entry.Vectors).ThenBy(entry => entry.Shard.Id).Select(entry => new ReshapeStart(
            ReshapeKind.Split, [entry.Shard.Id], [entry.Shard.Epoch], HostsOfId: entry.Shard.Id, entry.Reason));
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

            var (left, right) = (snapshot.Shards[ids[i]], snapshot.Shards[ids[i + 1]]);
            var combinedVectors = loads.GetVectorCount(left.Id) + loads.GetVectorCount(right.Id);
            if (combinedVectors <= snapshot.Settings.MergeVectors && FindLimitExceededByMerge(loads, snapshot.Settings, left, right) is null)
            {
                var largerShard = loads.GetVectorCount(left.Id) >= loads.GetVectorCount(right.Id) ? left : right;
                yield return new ReshapeStart(
                    ReshapeKind.Merge,
                    [left.Id, right.Id],
                    [left.Epoch, right.Epoch],
                    HostsOfId: largerShard.Id,
                    MessageCode.PlanMerge.With(left.Id, right.Id, combinedVectors, snapshot.Settings.MergeVectors, collection.Name, ids.Length, minShards));

                // Skip the right shard, because a shard can be part of only one merge.
                i++;
                mergesLeft--;
            }
        }
    }

    private static CodedMessage? FindLimitExceededByMerge(LoadMap loads, ClusterSettings settings, Shard left, Shard right) => FindExceededLimit(
        settings,
        left.Id,
        loads.GetVectorCount(left.Id) + loads.GetVectorCount(right.Id),
        loads.GetBytes(left.Id) + loads.GetBytes(right.Id),
        loads.GetMilliQueryRate(left.Id) + loads.GetMilliQueryRate(right.Id),
        limitDivisor: 2);

    private static CodedMessage? FindExceededLimit(LoadMap loads, ClusterSettings settings, ulong shardId, int limitDivisor) => FindExceededLimit(
        settings, shardId, loads.GetVectorCount(shardId), loads.GetBytes(shardId), loads.GetMilliQueryRate(shardId), limitDivisor);

    // Finds a split limit that the load exceeds. Each limit is first divided by the divisor.
    private static CodedMessage? FindExceededLimit(
        ClusterSettings settings, ulong shardId, long vectors, long bytes, long milliQueryRate, int limitDivisor)
    {
        if (settings.SplitVectors > 0 && vectors > settings.SplitVectors / limitDivisor)
        {
            return MessageCode.PlanSplitByVectors.With(shardId, vectors, settings.SplitVectors);
        }

        if (settings.SplitMebibytes > 0 && bytes > (settings.SplitMebibytes << 20) / limitDivisor)
        {
            return MessageCode.PlanSplitByBytes.With(shardId, Wording.FormatBytes(bytes), Wording.FormatBytes(settings.SplitMebibytes << 20));
        }

        return settings.SplitQueriesPerSecond > 0 && milliQueryRate > settings.SplitQueriesPerSecond * 1_000 / limitDivisor
            ? MessageCode.PlanSplitByQueries.With(shardId, Wording.FormatQueryRate(milliQueryRate), settings.SplitQueriesPerSecond)
            : null;
    }
}
