using System.Collections.Immutable;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>The driver's list of shard copies for one collection or one worker.</summary>
/// <param name="Revision">The cluster revision at which the first page of the list was read.</param>
/// <param name="Shards">The shards, in order of id.</param>
public sealed record CopyListing(long Revision, ImmutableArray<ShardCopies> Shards)
{
    /// <summary>Reads all pages of the list from the driver.</summary>
    public static async Task<CopyListing> ReadAsync(PlacementDriverAdmin admin, DescribeCopiesRequest request, CancellationToken cancellationToken)
    {
        var page = (await admin.DescribeCopiesAsync(request, call: null, cancellationToken)).Value;
        var revision = page.Revision;
        var shards = page.Shards.ToList();
        while (page.More)
        {
            var nextRequest = new DescribeCopiesRequest(request) { AfterShardId = shards[^1].ShardId };
            page = (await admin.DescribeCopiesAsync(nextRequest, call: null, cancellationToken)).Value;
            shards.AddRange(page.Shards);
        }

        return new CopyListing(revision, [.. shards]);
    }

    /// <summary>Reads those of the given shards that exist, with what a repair would do with each copy.</summary>
    public static async Task<ImmutableArray<ShardCopies>> ReadListedAsync(
        PlacementDriverAdmin admin, IEnumerable<ulong> shardIds, CancellationToken cancellationToken)
    {
        const int MaxIdsPerCall = 1_000;
        var shards = ImmutableArray.CreateBuilder<ShardCopies>();
        foreach (var ids in shardIds.Distinct().Order().Chunk(MaxIdsPerCall))
        {
            var request = new DescribeCopiesRequest { Listed = new ShardIdList { ShardIds = { ids } } };
            shards.AddRange((await ReadAsync(admin, request, cancellationToken)).Shards);
        }

        return shards.ToImmutable();
    }

    /// <summary>Reads the shards of a collection or a worker; none if it no longer exists.</summary>
    internal static async Task<ImmutableArray<ShardCopies>> ReadUnlessGoneAsync(
        PlacementDriverAdmin admin, DescribeCopiesRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return (await ReadAsync(admin, request, cancellationToken)).Shards;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.NotFound)
        {
            return [];
        }
    }

    /// <summary>Returns the copies that one worker holds.</summary>
    /// <param name="workerId">A worker id that the driver has already validated.</param>
    public IEnumerable<CopyDescription> GetCopiesOnWorker(string workerId)
    {
        var id = ulong.Parse(workerId, CultureInfo.InvariantCulture);
        return Shards.SelectMany(shard => shard.Copies).Where(copy => copy.WorkerId == id);
    }
}
