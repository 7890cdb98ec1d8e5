using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Warnings;

/// <summary>The bytes of vectors that workers hold now, and once the moves of a change are done.</summary>
/// <param name="Workers">The workers of the pools that the change concerns; empty if sizes are unknown.</param>
/// <param name="Warnings">Says where the zones keep the workers' bytes far apart.</param>
public sealed record SizeForecast(ImmutableArray<SizeForecast.Row> Workers, ImmutableArray<string> Warnings)
{
    // One zone's workers are far fuller than another's from this ratio on.
    private const double FarApart = 1.5;

    // A smaller difference between two workers is not worth a warning.
    private const long MinGapBytes = 64 * 1024 * 1024;

    private static readonly SpreadDecider Spread = new();

    /// <summary>
    /// Predicts a drain, a decommission or a change of pools. Balancing may even out the result later.
    /// </summary>
    public static SizeForecast Of(PlacementSnapshot before, PlacementSnapshot after, CancellationToken token)
    {
        var shardIds = FindAffectedShards(before, after);
        if (shardIds.IsEmpty || !DataSize.IsAnyReported(before))
        {
            return new([], []);
        }

        var predicted = PlacementForecast.Predict(after, shardIds, token);
        var sizes = SizeMap.Of(before);
        var affectedPools = shardIds
            .SelectMany(id => before.Shards[id].Replicas.Concat(predicted.Shards[id].Replicas))
            .Select(id => predicted.Workers[id].Pool)
            .ToImmutableSortedSet(StringComparer.Ordinal);
        var pools = Pool.List(predicted).Where(pool => affectedPools.Contains(pool.Rules.Pool)).ToArray();
        var rows = pools.SelectMany(pool => pool.Workers, (pool, worker) =>
            new Row(worker.Id, pool.Name, SumBytes(sizes, before.Workers[worker.Id]), SumBytes(sizes, worker)));
        var context = new PlacementContext(predicted, enforcesMoveLimits: false);
        var changed = pools.Where(pool => pool.Workers.Any(each => each.Shards != before.Workers[each.Id].Shards));
        return new([.. rows], [.. changed.Select(pool => WarnOfZones(context, sizes, pool)).OfType<string>()]);
    }

    private static ImmutableSortedSet<ulong> FindAffectedShards(PlacementSnapshot before, PlacementSnapshot after)
    {
        var changes = StateChanges.Between(before, after);
        var ofWorkers = changes.Workers.SelectMany(change => change is ({ } old, { } now)
            && (old.Pool != now.Pool || (now.IsDraining && !old.IsDraining)) ? now.ShardIds : []);
        var ofCollections = changes.Collections.SelectMany(change => change is ({ } old, { } now)
            && old.Placement.Pool != now.Placement.Pool ? now.Routes.ShardIds : []);
        return [.. ofWorkers.Concat(ofCollections)];
    }

    private static long SumBytes(SizeMap sizes, Worker worker) => worker.ShardIds
        .Aggregate(new DataSize(), (sum, id) => sum.Plus(sizes.FindShard(id) ?? default))
        .Bytes;

    private static string? WarnOfZones(PlacementContext context, SizeMap sizes, Pool pool)
    {
        var zones = pool.Workers
            .Where(worker => worker.IsStayingHost)
            .GroupBy(worker => LocationComparer.GetZoneKey(worker.Location, context.State.FeatureLevel))
            .Select(zone => new ZoneLoad(
                [.. zone],
                zone.Sum(worker => (double)SumBytes(sizes, worker)),
                zone.Sum(worker => (double)context.GetCapacity(worker))))
            .OrderBy(zone => zone.Share)
            .ToArray();
        if (zones is not [var light, .., var heavy] || heavy.Share <= FarApart * light.Share)
        {
            return null;
        }

        var source = heavy.Workers.MaxBy(worker => SumBytes(sizes, worker))!;
        var target = light.Workers.MinBy(worker => SumBytes(sizes, worker))!;
        var shards = source.ShardIds.Select(id => context.State.FindShard(id)!).Where(HealthContext.ShouldCheck);
        var movable = shards.Where(shard => !shard.IsHost(target.Id)).ToArray();

        // No further worker could share the load of a single replica.
        var isWorthIt = source.Shards.Count > 1 && SumBytes(sizes, source) - SumBytes(sizes, target) >= MinGapBytes;
        if (!isWorthIt || movable.Length == 0 || movable.Any(shard => KeepsSpread(context, shard, source, target)))
        {
            return null;
        }

        return $"In pool '{pool.Name}', the zones force the workers far apart: {heavy}, but {light}. "
            + "Balancing cannot change that, but a worker in the first zone would.";
    }

    private static bool KeepsSpread(PlacementContext context, Shard shard, Worker source, Worker target) =>
        Spread.Evaluate(new(context, target, shard, MoveKind.Rebalance, source.Id)) == Verdict.Yes;

    /// <summary>One worker.</summary>
    public sealed record Row(ulong WorkerId, string Pool, long BytesNow, long BytesAfterwards);

    private sealed record ZoneLoad(Worker[] Workers, double Bytes, double Capacity)
    {
        public double Share => Bytes / Capacity;

        public override string ToString() => $"a worker in zone {QuotedText.Of(Workers[0].Location.Zone)} "
            + $"would hold about {Wording.FormatBytes((long)(Bytes / Workers.Length))}";
    }
}
