using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Compares the copies of one shard: collects a sample of ids, reads each from every replica, and then checks that
/// searches find these vectors.
/// </summary>
internal static class ShardScrubber
{
    /// <summary>The maximum number of ids that a worker returns for one segment of its index.</summary>
    public const int MaxResults = 100;

    // How many reads must show a difference before it counts. Reads are linearizable, so a difference caused by a
    // concurrent write normally disappears on the next read. Concurrent writes are very unlikely to cause the same
    // difference this many times in a row.
    private const int ConfirmationReads = 16;

    // A search-only worker is checked for a limited number of sampled vectors. The limit is this constant times the
    // number of sampling searches.
    private const int SearchOnlyVectorsPerSearch = 16;

    // The values of this many sampled vectors are kept as queries.
    private const int MaxKeptVectors = 2_000;

    /// <summary>Checks the copies, and records the findings in their probes.</summary>
    public static async Task RunAsync(
        IReadOnlyList<CopyProbe> probes, ShardCopies shard, string distance, ScrubOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        CopyProbe[] replicas = [.. probes.Where(probe => !probe.Copy.SearchOnly)];
        string[] sample = [.. shard.MissingVectorIds.Union(await VectorSample.CollectAsync(replicas, shard.Dimension, options.Searches, cancellationToken), StringComparer.Ordinal)];
        await Task.WhenAll(replicas.Select(async replica => replica.HasVote = await HasVoteAsync(replica, sample, cancellationToken)));

        var existingVectors = new List<Vector>();
        foreach (var id in sample)
        {
            if (await CompareVectorAsync(replicas, id, cancellationToken) is { } vector && existingVectors.Count < MaxKeptVectors)
            {
                existingVectors.Add(vector);
            }
        }

        foreach (var replica in replicas)
        {
            await new IndexCheck(replica, replicas, distance).RunAsync(existingVectors, cancellationToken);
        }

        foreach (var copy in probes.Where(probe => probe.Copy.SearchOnly))
        {
            await SearchOnlyCheck.RunAsync(copy, replicas, [.. existingVectors.Take(SearchOnlyVectorsPerSearch * options.Searches)], time, cancellationToken);
        }
    }

    // Only proven replicas vote. One that holds none of the sample has lost its store, so its absences mean nothing.
    // One that does not answer keeps its vote, which leaves close votes undecided.
    private static async Task<bool> HasVoteAsync(CopyProbe replica, string[] sample, CancellationToken cancellationToken)
    {
        foreach (var id in replica.Copy.Proven ? replica.FoundIds.Concat(sample) : [])
        {
            if (await replica.GetAsync(id, cancellationToken) is not null || replica.Failure is not null)
            {
                return true;
            }
        }

        return false;
    }

    // Returns the vector that the replicas should hold; null if it was deleted.
    private static async Task<Vector?> CompareVectorAsync(CopyProbe[] replicas, string id, CancellationToken cancellationToken)
    {
        var comparison = await VectorComparison.ReadAsync(replicas, id, cancellationToken);
        for (var readCount = 1; readCount < ConfirmationReads && GetMismatchLists(comparison).Any(mismatches => mismatches.NeedsConfirmation); readCount++)
        {
            comparison = comparison.Intersect(await VectorComparison.ReadAsync(replicas, id, cancellationToken));
        }

        foreach (var mismatches in GetMismatchLists(comparison))
        {
            mismatches.Add(id);
        }

        foreach (var replica in replicas.Where(replica => replica.Failure is null && comparison.Expected is not null))
        {
            replica.Sampled++;
        }

        return comparison.Expected;
    }

    private static IEnumerable<MismatchedVectors> GetMismatchLists(VectorComparison comparison) =>
        comparison.Lacking.Select(replica => replica.Missing).Concat(comparison.Stale.Select(replica => replica.Stale));
}
