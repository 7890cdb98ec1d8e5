using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Compares the copies of one shard: collects a sample of ids, reads each from every replica, lets the replicas vote, and then
/// checks that searches find these vectors.
/// </summary>
/// <remarks>
/// This class makes the calls, through a <see cref="CopyProbe"/> for each copy. <see cref="ShardComparison"/> decides
/// what the answers mean.
/// </remarks>
internal static class ShardScrubber
{
    // A search-only worker is checked for a limited number of sampled vectors. The limit is this constant times the
    // number of sampling searches.
    private const int SearchOnlyVectorsPerSearch = 16;

    // The values of this many sampled vectors are kept as queries.
    private const int MaxKeptVectors = 2_000;

    /// <summary>Checks the copies, with a new sample and with the vectors in the memory, if there is one.</summary>
    public static async Task<ShardOutcome> RunAsync(
        IReadOnlyList<CopyProbe> probes,
        ShardCopies shard,
        ScrubOptions options,
        ScrubMemory? memory,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var comparison = new ShardComparison(shard, [.. probes.Select(probe => probe.Check)]);
        CopyProbe[] replicaProbes = [.. probes.Where(probe => comparison.Voters.Contains(probe.Check))];
        var searchOnlyProbes = probes.Where(probe => probe.Copy.SearchOnly);
        var sample = await VectorSample.CollectAsync(
            replicaProbes, shard.Dimension, options.Searches, cancellationToken);
        var ids = comparison.GetIdsToRead(sample);
        var (readings, keptVectors) = await ReadVectorsAsync(replicaProbes, ids, cancellationToken);
        var tally = comparison.Vote(readings);

        // Search only for vectors that exist according to the vote.
        var queries = keptVectors.FindAll(vector => tally.Exists(vector.Id));
        foreach (var probe in replicaProbes)
        {
            await new IndexCheck(probe, replicaProbes, shard.Distance).RunAsync(queries, cancellationToken);
        }

        if (memory is not null)
        {
            await new OldVectorCheck(replicaProbes, shard, memory).RunAsync(queries, cancellationToken);
        }

        foreach (var probe in replicaProbes)
        {
            await new MissedVectorCheck(probe, shard).RunAsync(cancellationToken);
        }

        foreach (var probe in searchOnlyProbes)
        {
            var limitedQueries = queries.Take(SearchOnlyVectorsPerSearch * options.Searches).ToArray();
            await SearchOnlyCheck.RunAsync(probe, replicaProbes, limitedQueries, time, cancellationToken);
        }

        return comparison.CreateOutcome(tally);
    }

    // A reading says which replicas agree on one id. The kept vectors serve as queries later.
    private static async Task<(List<VectorReading> Readings, List<Vector> KeptVectors)> ReadVectorsAsync(
        CopyProbe[] replicaProbes, IEnumerable<string> ids, CancellationToken cancellationToken)
    {
        var reader = new VectorReader(replicaProbes);
        var readings = new List<VectorReading>();
        var keptVectors = new List<Vector>();
        foreach (var id in ids)
        {
            var answer = await reader.ReadUnlessChangingAsync(id, cancellationToken);
            if (answer is null)
            {
                continue;
            }

            var (reading, value) = answer.Value;
            readings.Add(reading);
            if (value is not null && keptVectors.Count < MaxKeptVectors)
            {
                keptVectors.Add(value);
            }
        }

        return (readings, keptVectors);
    }
}
