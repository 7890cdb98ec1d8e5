using System.Globalization;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>Imitates a search in a worker's index, which is approximate and works segment by segment.</summary>
internal static class VectorSearch
{
    // These mirror the real worker's MaxVectors and EfSearch settings.
    private const int SegmentSize = 100_000;
    private const int MaxResultsPerSegment = 100;

    // If a segment is too large to scan fully, a search misses 1 in 50 vectors. This rate is an assumption, not a
    // measurement.
    private const ulong VectorsPerMiss = 50;

    /// <summary>Finds the nearest vectors. The same query on the same worker always misses the same vectors.</summary>
    /// <param name="index">The vectors to search.</param>
    /// <param name="query">The query vector. It has the same dimension as the indexed vectors.</param>
    /// <param name="metric">The collection's distance metric.</param>
    /// <param name="workerId">
    /// The worker's id. Each worker builds its own index, so each misses different vectors.
    /// </param>
    /// <returns>Ids with their distances, unordered.</returns>
    public static IEnumerable<(string Id, double Distance)> FindNearest(StoredVector[] index, float[] query, string metric, ulong workerId)
    {
        var queryText = string.Join(' ', query);
        var querySeed = KeyHash.Of(string.Create(CultureInfo.InvariantCulture, $"{workerId} {queryText}"));
        return index.Chunk(SegmentSize).SelectMany(segment => SearchSegment(segment, query, metric, querySeed));
    }

    private static IEnumerable<(string Id, double Distance)> SearchSegment(
        StoredVector[] segment, float[] query, string metric, ulong querySeed)
    {
        var isScannedFully = segment.Length <= MaxResultsPerSegment;
        var candidates = isScannedFully ? segment : segment.Where(vector => !IsMissed(vector, querySeed));
        return candidates
            .Select(vector => (vector.Id, Distance: ComputeDistance(query, vector.Values.AsSpan(), metric)))
            .OrderBy(result => result.Distance)
            .Take(MaxResultsPerSegment);
    }

    private static bool IsMissed(StoredVector vector, ulong querySeed)
    {
        var hash = SplitMix.Of(querySeed ^ KeyHash.Of(vector.Id));
        return hash % VectorsPerMiss == 0;
    }

    private static double ComputeDistance(ReadOnlySpan<float> left, ReadOnlySpan<float> right, string metric)
    {
        double dot = 0, leftNormSquared = 0, rightNormSquared = 0;
        for (var i = 0; i < left.Length; i++)
        {
            dot += (double)left[i] * right[i];
            leftNormSquared += (double)left[i] * left[i];
            rightNormSquared += (double)right[i] * right[i];
        }

        if (metric == "dot")
        {
            // A larger dot product means a nearer vector.
            return -dot;
        }

        if (metric == "euclidean")
        {
            // This is the squared distance, which gives the same order.
            return leftNormSquared + rightNormSquared - (2 * dot);
        }

        // The test for 0 avoids a division by zero if a vector is all zeros.
        var cosine = dot == 0 ? 0 : dot / Math.Sqrt(leftNormSquared * rightNormSquared);
        return 1 - cosine;
    }
}
