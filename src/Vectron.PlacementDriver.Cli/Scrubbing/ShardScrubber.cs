using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Compares the copies of one shard by sampling. Workers cannot list their vector ids, so each replica is searched with
/// random vectors, and every id found is then read from every replica.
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
    // number of random searches.
    private const int SearchOnlyVectorsPerSearch = 16;

    /// <summary>Checks the copies, and records the findings in their probes.</summary>
    public static async Task RunAsync(
        IReadOnlyList<CopyProbe> probes, ShardCopies shard, ScrubOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        CopyProbe[] replicas = [.. probes.Where(probe => !probe.Copy.SearchOnly)];
        var existingVectors = new List<Vector>();
        var sample = await SampleAsync(replicas, shard.Dimension, options.Searches, cancellationToken);
        foreach (var id in shard.MissingVectorIds.Union(sample, StringComparer.Ordinal))
        {
            if (await CompareVectorAsync(replicas, id, cancellationToken) is { } vector && existingVectors.Count < SearchOnlyVectorsPerSearch * options.Searches)
            {
                existingVectors.Add(vector);
            }
        }

        foreach (var replica in replicas.Where(replica => existingVectors.Count > 0 && !replica.Missing.HasAny))
        {
            await CheckIndexAsync(replica, existingVectors[0], cancellationToken);
        }

        foreach (var copy in probes.Where(probe => probe.Copy.SearchOnly))
        {
            await SearchOnlyCheck.RunAsync(copy, replicas, existingVectors, time, cancellationToken);
        }
    }

    private static async Task<string[]> SampleAsync(CopyProbe[] replicas, int dimension, int searches, CancellationToken cancellationToken)
    {
        var ids = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < searches; i++)
        {
            var found = await Task.WhenAll(replicas.Select(replica => replica.SearchAsync(CreateRandomQuery(dimension), MaxResults, cancellationToken)));
            ids.UnionWith(found.SelectMany(resultIds => resultIds));
        }

        string[] sample = [.. ids];
        Random.Shared.Shuffle(sample);
        return sample;
    }

    // GetVector reads the worker's vector store, but searches use its index. When a worker's vectors are restored
    // from another replica (a refill), the index is not copied. So check the index separately.
    private static async Task CheckIndexAsync(CopyProbe replica, Vector storedVector, CancellationToken cancellationToken)
    {
        if (!replica.HasReturnedSearchResults
            && await replica.SearchAsync(storedVector.Vector_, MaxResults, cancellationToken) is []
            && await replica.GetAsync(storedVector.Id, cancellationToken) is not null)
        {
            replica.RecordFailure($"its searches find nothing, although it holds '{storedVector.Id}'");
        }
    }

    private static IEnumerable<float> CreateRandomQuery(int dimension) => Enumerable.Range(0, dimension).Select(_ => (2 * Random.Shared.NextSingle()) - 1);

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

        foreach (var replica in replicas.Where(replica => replica.Failure is null))
        {
            replica.Sampled++;
        }

        return comparison.Expected;
    }

    private static IEnumerable<MismatchedVectors> GetMismatchLists(VectorComparison comparison) =>
        comparison.Lacking.Select(replica => replica.Missing).Concat(comparison.Stale.Select(replica => replica.Stale));
}
