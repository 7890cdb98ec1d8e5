using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Works out where a replica's search should have ranked a vector.</summary>
internal sealed class SearchRanking(CopyProbe replica, string collectionMetric)
{
    private const int ResultsToLearnMetric = 5;

    // Workers compute in single precision, so they may rank two vectors either way if their distances are this close.
    private const double TieTolerance = 1e-5;

    // The metrics by which the replica may rank. In a "dot" collection, a worker may use the dot product or, as
    // Vectron's workers do, the Euclidean distance. Both are possible until LearnMetricAsync rules one out.
    private string[] possibleMetrics = collectionMetric == "dot" ? ["dot", "euclidean"] : [collectionMetric];

    /// <summary>Whether it is the index's fault that a search for a stored vector did not return that vector.</summary>
    /// <remarks>Equal vectors may fill the results, and a client may have changed the vector meanwhile.</remarks>
    public async Task<bool> ShouldHaveFoundItselfAsync(
        Vector sought, IReadOnlyList<string> results, int requestedCount, CancellationToken cancellationToken)
    {
        var belongsInResults = results.Count < requestedCount
            || await IsNearerThanFurthestAsync(sought, query: sought, results, cancellationToken);
        return belongsInResults && sought.Equals(await replica.GetAsync(sought.Id, cancellationToken));
    }

    /// <summary>Whether a vector is certainly nearer to the query than the last of a full list of results.</summary>
    public async Task<bool> IsNearerThanFurthestAsync(
        Vector vector, Vector query, IReadOnlyList<string> results, CancellationToken cancellationToken)
    {
        var furthest = await replica.GetAsync(results[^1], cancellationToken);
        if (furthest is null)
        {
            return false;
        }

        bool IsNearerBy(string metric) => IsNearer(metric, query, vector, other: furthest);
        var nearerCount = possibleMetrics.Count(IsNearerBy);
        var metricsDisagree = nearerCount > 0 && nearerCount < possibleMetrics.Length;
        if (metricsDisagree)
        {
            await LearnMetricAsync(query, results, cancellationToken);
        }

        // LearnMetricAsync may have dropped a metric. If two remain, the vector must be nearer by both.
        return possibleMetrics.All(IsNearerBy);
    }

    // Finds out by which metric the replica ranks. Reads a few evenly spaced results, and if they are sorted by exactly
    // one of the possible metrics, drops the other metric.
    private async Task LearnMetricAsync(
        Vector query, IReadOnlyList<string> results, CancellationToken cancellationToken)
    {
        var spacing = results.Count / ResultsToLearnMetric;
        var spacedIds = results.Chunk(spacing).Select(chunk => chunk[0]);
        var answers = await Task.WhenAll(spacedIds.Select(id => replica.GetAsync(id, cancellationToken)));

        // Drop the null answers, which stand for vectors that could not be read.
        var ranked = answers.OfType<Vector>().ToArray();
        var fittingMetrics = Array.FindAll(possibleMetrics, metric => IsSortedBy(metric, query, ranked));
        if (fittingMetrics.Length == 1)
        {
            possibleMetrics = fittingMetrics;
        }
    }

    private static bool IsSortedBy(string metric, Vector query, Vector[] vectors)
    {
        for (var i = 1; i < vectors.Length; i++)
        {
            if (IsNearer(metric, query, vector: vectors[i], other: vectors[i - 1]))
            {
                return false;
            }
        }

        return true;
    }

    // Whether `vector` is nearer to the query than `other`, by more than a rounding error. The tolerance is absolute
    // for cosine distances, which lie between 0 and 2, and relative for the other metrics.
    private static bool IsNearer(string metric, Vector query, Vector vector, Vector other)
    {
        var otherDistance = Measure(metric, query, other);
        var tolerance = metric == "cosine" ? TieTolerance : TieTolerance * Math.Abs(otherDistance);
        return Measure(metric, query, vector) < otherDistance - tolerance;
    }

    // A smaller result means nearer, so the dot product is negated.
    private static double Measure(string metric, Vector from, Vector to) => metric switch
    {
        "dot" => -Dot(from, to),
        "euclidean" => SquaredDistance(from, to),
        _ => CosineDistance(from, to),
    };

    private static double SquaredDistance(Vector from, Vector to) =>
        from.Vector_.Zip(to.Vector_, (left, right) => Math.Pow((double)left - right, 2)).Sum();

    private static double CosineDistance(Vector from, Vector to)
    {
        var dot = Dot(from, to);
        if (dot == 0)
        {
            // Orthogonal vectors have the distance 1. So does a zero vector, which would cause a division by zero.
            return 1;
        }

        var productOfLengths = Math.Sqrt(Dot(from, from) * Dot(to, to));
        return 1 - (dot / productOfLengths);
    }

    private static double Dot(Vector from, Vector to) =>
        from.Vector_.Zip(to.Vector_, (left, right) => (double)left * right).Sum();
}
