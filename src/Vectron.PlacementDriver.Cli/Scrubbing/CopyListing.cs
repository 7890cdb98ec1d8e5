using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>The copies of a collection's or a worker's shards, as the driver describes them.</summary>
/// <param name="Revision">The revision of the first page.</param>
/// <param name="Shards">The shards, in order of id.</param>
internal sealed record CopyListing(long Revision, ImmutableArray<ShardCopies> Shards)
{
    /// <summary>Reads all pages.</summary>
    public static async Task<CopyListing> ReadAsync(PlacementDriverAdmin admin, DescribeCopiesRequest request, CancellationToken cancellationToken)
    {
        var page = (await admin.DescribeCopiesAsync(request, null, cancellationToken)).Value;
        var (revision, shards) = (page.Revision, page.Shards.ToList());
        while (page.More)
        {
            var next = new DescribeCopiesRequest(request) { AfterShardId = shards[^1].ShardId };
            page = (await admin.DescribeCopiesAsync(next, null, cancellationToken)).Value;
            shards.AddRange(page.Shards);
        }

        return new CopyListing(revision, [.. shards]);
    }

    /// <summary>The copies on one worker.</summary>
    /// <param name="workerId">A worker id that the driver has already validated.</param>
    public IEnumerable<CopyDescription> CopiesOn(string workerId)
    {
        var id = ulong.Parse(workerId, CultureInfo.InvariantCulture);
        return Shards.SelectMany(shard => shard.Copies).Where(copy => copy.WorkerId == id);
    }
}
