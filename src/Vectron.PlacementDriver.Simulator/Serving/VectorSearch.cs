using System.Globalization;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>Imitates a search in a worker's index, which is approximate and works segment by segment.</summary>
internal static class VectorSearch
{
    // The worker's settings MaxVectors and EfSearch.
    private const int SegmentSize = 100_000;
    private const int MaxResultsPerSegment = 100;

    // In a segment that is too large to scan fully, a search misses one in this many vectors. The rate is chosen, not
    // measured.
    private const ulong MissOneIn = 50;

    /// <summary>Finds the nearest vectors. The same query on the same worker always misses the same vectors.</summary>
    /// <param name="index">The vectors to search.</param>
    /// <param name="query">A vector of the same dimension.</param>
    /// <param name="distance">The collection's distance metric.</param>
    /// <param name="workerId">
    /// The worker's id. Each worker builds its own index, so each misses different vectors.
    /// </param>
    /// <returns>Ids with their distances, unordered.</returns>
    public static IEnumerable<(string Id, double Distance)> Find(StoredVector[] index, float[] query, string distance, ulong workerId)
    {
        var querySeed = KeyHash.Of(string.Create(CultureInfo.InvariantCulture, $"{workerId} {string.Join(' ', query)}"));
        return index.Chunk(SegmentSize).SelectMany(segment => segment
            .Where(vector => segment.Length <= MaxResultsPerSegment || SplitMix.Of(querySeed ^ KeyHash.Of(vector.Id)) % MissOneIn != 0)
            .Select(vector => (vector.Id, Distance: ComputeDistance(query, vector.Values.AsSpan(), distance)))
            .OrderBy(found => found.Distance)
            .Take(MaxResultsPerSegment));
    }

    private static double ComputeDistance(ReadOnlySpan<float> one, ReadOnlySpan<float> other, string distance)
    {
        double dot = 0, oneSquared = 0, otherSquared = 0;
        for (var i = 0; i < one.Length; i++)
        {
            dot += (double)one[i] * other[i];
            oneSquared += (double)one[i] * one[i];
            otherSquared += (double)other[i] * other[i];
        }

        return distance switch
        {
            "dot" => -dot,
            "euclidean" => oneSquared + otherSquared - (2 * dot),
            _ => dot == 0 ? 1 : 1 - (dot / Math.Sqrt(oneSquared * otherSquared)),
        };
    }
}
