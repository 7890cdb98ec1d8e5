using System.Collections.Immutable;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports the collections that have a shard which should be split, the one with the largest first.</summary>
internal sealed class LargeShardChecker : ClusterChecker
{
    // A real worker takes minutes to rebuild the index of this many vectors.
    private const long LargeVectorCount = 100_000;

    public override CheckDefinition Definition => Checks.ShardsLarge;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        // An operator who has set a higher limit for splits accepts larger shards.
        var snapshot = context.Snapshot;
        var limit = Math.Max(LargeVectorCount, snapshot.Settings.SplitVectors);
        var largestFirst = FindLargeShards(snapshot, limit).OrderByDescending(large => large.Size.Vectors);
        foreach (var group in largestFirst.GroupBy(large => large.Shard.Collection, StringComparer.Ordinal))
        {
            var collection = snapshot.Collections[group.Key];
            var isChangingShards = context.GetShards(collection).Any(shard => shard.ReshapeId != 0);
            if (!isChangingShards)
            {
                yield return Describe(context, collection, [.. group], limit);
            }
        }
    }

    // A median reaches the limit only if a report does. Reading the reports is far cheaper than reading every shard.
    private static IEnumerable<LargeShard> FindLargeShards(PlacementSnapshot snapshot, long limit)
    {
        var candidateIds = snapshot.Workers.Values
            .SelectMany(worker => worker.ShardLoads.Where(load => load.Vectors >= limit))
            .Select(load => load.ShardId)
            .ToImmutableSortedSet();
        foreach (var shard in candidateIds.Select(snapshot.FindShard).OfType<Shard>().Where(HealthContext.ShouldCheck))
        {
            if (DataSize.Of(snapshot, shard) is { } size && size.Vectors >= limit)
            {
                yield return new LargeShard(shard, size);
            }
        }
    }

    private static Violation Describe(HealthContext context, Collection collection, LargeShard[] shards, long limit)
    {
        var (largest, size) = shards[0];
        var problem = InvariantText.Of($"shard {largest.Id} of collection {QuotedText.Whole(collection.Name)} holds ")
            + InvariantText.Of($"{size.Vectors} vectors ({ByteSize.Format(size.Bytes)}), ")
            + "so it may take minutes to restart or move";
        if (shards.Length > 1)
        {
            problem += InvariantText.Of($"; {shards.Length} of its shards hold {limit} or more");
        }

        return new Violation(Severity.Warning, problem, Advise(context, collection, size.Vectors, limit))
        {
            ShardIds = [.. shards.Select(large => large.Shard.Id).Order()],
        };
    }

    private static AdviceText Advise(HealthContext context, Collection collection, long largestVectorCount, long limit)
    {
        var shardCount = collection.Routes.ShardIds.Length;
        var maxParts = ReshapeRule.MaxShardsPerCollection / shardCount;
        if (maxParts < 2)
        {
            return "put new vectors into another collection, because this one has too many shards to be split";
        }

        var newCount = shardCount * Math.Min(CountParts(largestVectorCount, limit), maxParts);
        var split = ShellCommand.Of(
            "collections split", collection.Name, InvariantText.Of($"--shards {newCount} --wait"));
        if (context.GetShards(collection).All(shard => CanWorkersSplit(context.Snapshot, shard)))
        {
            return "run " + split;
        }

        return InvariantText.Of($"load its vectors into a new collection with {newCount} shards. ")
            + $"Or upgrade its workers to a build that announces {WorkerCapability.Split}, and run "
            + split;
    }

    // The parts may double before they are large again. A power of two keeps the advice the same while a shard grows.
    private static long CountParts(long vectorCount, long limit)
    {
        var parts = 2L;
        while (vectorCount > parts * (limit / 2))
        {
            parts *= 2;
        }

        return parts;
    }

    private static bool CanWorkersSplit(PlacementSnapshot snapshot, Shard shard) =>
        shard.Replicas.All(id => snapshot.FindWorker(id)?.Capabilities.Contains(WorkerCapability.Split) != false);

    private sealed record LargeShard(Shard Shard, DataSize Size);
}
