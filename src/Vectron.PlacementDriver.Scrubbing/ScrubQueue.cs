using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Asks the driver which shards to scrub. Lists are read just before they are needed, so that they are up to date.</summary>
public static class ScrubQueue
{
    private const int MaxDueShards = 1_000;

    /// <summary>The shards that are due, most urgent first.</summary>
    internal static async Task<ImmutableArray<ShardCopies>> ReadDueAsync(
        PlacementDriverClient client, int limit, ShardFilter filter, CancellationToken cancellationToken)
    {
        var request = new DescribeCopiesRequest
        {
            Due = limit,
            SkipCollections = { filter.SkippedCollections },
            SkipWorkerIds = { filter.SkippedWorkerIds },
        };
        return [.. (await ReadPageAsync(client, request, cancellationToken)).Shards];
    }

    /// <summary>Reads the ids for <see cref="NeededWorkerList"/>.</summary>
    internal static async Task<ImmutableSortedSet<ulong>> ReadNeededWorkerIdsAsync(
        PlacementDriverClient client, CancellationToken cancellationToken)
    {
        var request = new DescribeCopiesRequest { NeededWorkers = true };
        return [.. (await ReadPageAsync(client, request, cancellationToken)).NeededWorkerIds];
    }

    /// <summary>
    /// Returns the shards of a collection as one batch. If the collection is null, returns batches of all shards that
    /// have several copies, starting with the shards that are due for a scrub.
    /// </summary>
    public static async IAsyncEnumerable<ImmutableArray<ShardCopies>> ReadAsync(
        PlacementDriverClient client, string? collection, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (collection is not null)
        {
            var request = new DescribeCopiesRequest { Collection = collection };
            yield return (await CopyListing.ReadAsync(client.Admin, request, cancellationToken)).Shards;
            yield break;
        }

        var seenIds = new HashSet<ulong>();
        await foreach (var shards in ReadDueThenAllAsync(client, cancellationToken))
        {
            var batch = shards
                .Where(shard => shard.Copies.Count > 1 && !seenIds.Contains(shard.ShardId))
                .DistinctBy(shard => shard.ShardId)
                .ToImmutableArray();
            seenIds.UnionWith(batch.Select(shard => shard.ShardId));
            if (!batch.IsEmpty)
            {
                yield return batch;
            }
        }
    }

    // The lists overlap: a shard that is due comes again among all shards.
    private static async IAsyncEnumerable<IEnumerable<ShardCopies>> ReadDueThenAllAsync(
        PlacementDriverClient client, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var noFilter = new ShardFilter(SkippedCollections: [], SkippedWorkerIds: []);
        yield return await ReadDueAsync(client, MaxDueShards, noFilter, cancellationToken);

        var request = new DescribeCopiesRequest { All = true };
        var page = await ReadPageAsync(client, request, cancellationToken);
        while (page.More)
        {
            yield return page.Shards;
            request = new DescribeCopiesRequest(request) { AfterShardId = page.Shards[^1].ShardId };
            page = await ReadPageAsync(client, request, cancellationToken);
        }

        yield return page.Shards;
    }

    private static async Task<DescribeCopiesResponse> ReadPageAsync(
        PlacementDriverClient client, DescribeCopiesRequest request, CancellationToken cancellationToken) =>
        (await client.Admin.DescribeCopiesAsync(request, call: null, cancellationToken)).Value;
}
