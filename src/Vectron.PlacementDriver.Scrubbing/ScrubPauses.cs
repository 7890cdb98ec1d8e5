using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Decides what <c>scrub --follow</c> must skip, because a search can crash a worker.</summary>
/// <remarks>
/// There are four kinds of pause:
/// <list type="bullet">
/// <item>After a break, the workers that share a shard with the <see cref="AwaitedWorker"/>, until it is back.</item>
/// <item>After repeated breaks, a collection, for a day.</item>
/// <item>While two collections are paused, all collections (<see cref="PausesAll"/>).</item>
/// <item>While a worker is away, the <see cref="NeededWorkers"/>.</item>
/// </list>
/// </remarks>
internal sealed class ScrubPauses(PlacementDriverClient client, ScrubOptions options, TimeProvider time)
{
    private const int MaxListedWorkers = 10;

    // The workers that have had a break and are not back yet, by id.
    private readonly Dictionary<ulong, AwaitedWorker> awaitedWorkers = [];

    private readonly CollectionPauses collectionPauses = new(time);

    /// <summary>
    /// The workers that are not searched, because a majority needs them while another worker is away.
    /// </summary>
    public NeededWorkerList NeededWorkers { get; } = new(client, time);

    /// <summary>Whether so many collections are paused that no collection is searched.</summary>
    public bool PausesAll => collectionPauses.PausesAll;

    /// <summary>Describes each pause, with its cause and what to do.</summary>
    public IEnumerable<string> Describe()
    {
        foreach (var (id, worker) in awaitedWorkers)
        {
            yield return $"paused until worker {id} answers again, on all workers that share a shard with it: "
                + worker.BrokenSearch.DescribeBreak();
        }

        foreach (var search in collectionPauses.Causes)
        {
            yield return $"paused for a day in collection '{search.Shard.Collection}' after repeated breaks: "
                + $"{search.DescribeBreak()}. After the repair, restart the scrubber";
        }

        if (PausesAll)
        {
            yield return "paused in all collections while two are paused, so that searches crash no more workers. "
                + "Repair the workers as docs/appendices/vectron-workers.md says, and then restart the scrubber. "
                + "Until then, check collections without deletes with 'vectron-pd scrub COLLECTION'";
        }

        var ids = NeededWorkers.Ids;
        if (!ids.IsEmpty)
        {
            var ellipsis = ids.Count > MaxListedWorkers ? ", ..." : "";
            var listed = string.Join(", ", ids.Take(MaxListedWorkers)) + ellipsis;
            yield return $"paused on {Plural.Of(ids.Count, "worker")} ({listed}) while another is stopped or starting: "
                + "a search could crash a worker that a shard's majority needs. "
                + "The scrub goes on when the other worker is back; see 'vectron-pd workers'";
        }
    }

    /// <summary>
    /// Records the breaks of a round, at most one per worker, because a single crash breaks all of a worker's searches.
    /// </summary>
    public void AddBreaks(IEnumerable<CopySearch> searches)
    {
        foreach (var search in searches.DistinctBy(each => each.Copy.WorkerId))
        {
            collectionPauses.AddBreakAndPauseIfFrequent(search);
            awaitedWorkers[search.Copy.WorkerId] =
                new AwaitedWorker(search, collectionPauses, NeededWorkers, options, time);
        }
    }

    /// <summary>
    /// Tests each awaited worker with a ping, and then with the search that broke. Ends the pauses that are over, and
    /// pauses a collection if its search breaks again.
    /// </summary>
    /// <returns>A filter that skips paused shards. The caller must also test <see cref="PausesAll"/>.</returns>
    public async Task<ShardFilter> RetestAndUpdateAsync(CancellationToken cancellationToken)
    {
        collectionPauses.RemoveExpired();
        await NeededWorkers.RefreshAsync(cancellationToken);
        var skippedWorkerIds = ImmutableHashSet<ulong>.Empty;
        foreach (var (id, worker) in awaitedWorkers.ToArray())
        {
            var request = new DescribeCopiesRequest { WorkerId = id.ToString(CultureInfo.InvariantCulture) };
            var shards = await CopyListing.ReadUnlessGoneAsync(client.Admin, request, cancellationToken);
            var result = await worker.RetestAsync(shards, cancellationToken);
            if (result == AwaitedWorker.TestResult.KeepWaiting)
            {
                // Skip all workers that share a shard with this worker, so that no shard loses a second copy.
                var peerIds = shards.SelectMany(shard => shard.Copies).Select(copy => copy.WorkerId);
                skippedWorkerIds = skippedWorkerIds.Union(peerIds);
            }
            else
            {
                awaitedWorkers.Remove(id);
            }
        }

        return new ShardFilter(collectionPauses.Names, skippedWorkerIds.Union(NeededWorkers.Ids));
    }
}
