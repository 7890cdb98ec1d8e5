using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Checks that a replica's searches find the vectors that it stores. <c>GetVector</c> reads the store, but searches use
/// an index, which a restart or a refill can leave incomplete.
/// </summary>
/// <param name="replica">The replica to check. It receives the result.</param>
/// <param name="replicas">All replicas of the shard.</param>
/// <param name="distance">The collection's distance metric.</param>
internal sealed class IndexCheck(CopyProbe replica, IReadOnlyList<CopyProbe> replicas, string distance)
{
    private const int MaxDotQueries = 25;
    private const int ReferenceResults = 20;
    private const int RankingProbes = 5;

    // Workers compute in single precision, so they may rank two vectors either way if their distances are this close.
    private const double TieTolerance = 1e-5;

    private readonly CopyProbe[] others = [.. replicas.Where(other => other != replica)];
    private readonly HashSet<string> countedIds = new(StringComparer.Ordinal);

    // The metrics by which the replica may rank. Vectron's workers rank "dot" by Euclidean distance.
    private string[] metrics = distance == "dot" ? ["dot", "euclidean"] : [distance];

    /// <summary>Searches the replica for sampled vectors until the result is clear or the sample is used up.</summary>
    public async Task RunAsync(IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        // Prefer vectors that other replicas' searches found. A vector that only this replica found is known to be in
        // its index, so searching for that vector would make the index look better than it is.
        Vector[] independent = [.. sample.Where(vector => others.Any(other => other.FoundIds.Contains(vector.Id)))];
        var queries = independent.Length > 0 ? independent : sample;
        var maxQueries = distance == "dot" ? MaxDotQueries : queries.Count;
        foreach (var query in queries.Take(maxQueries))
        {
            if (replica.Recall.IsSettled)
            {
                return;
            }

            // Search this replica last, so that it has seen every write that the others have.
            var expectedIds = await FindExpectedIdsAsync(query, cancellationToken);
            var results = await replica.SearchAsync(query.Vector_, ShardScrubber.MaxResults, cancellationToken);
            foreach (var id in expectedIds)
            {
                if (countedIds.Contains(id))
                {
                    continue;
                }

                // A vector that is absent through no fault of the index counts neither as found nor as missed.
                var wasFound = results.Contains(id);
                if (wasFound || await WasMissedAsync(id, query, results, cancellationToken))
                {
                    countedIds.Add(id);
                    replica.Recall = replica.Recall.Add(wasFound);
                }
            }
        }
    }

    private async Task<IEnumerable<string>> FindExpectedIdsAsync(Vector query, CancellationToken cancellationToken)
    {
        if (distance != "dot")
        {
            return [query.Id];
        }

        // By the dot product, a vector is not its own nearest neighbour. So also expect what the other replicas find.
        var otherResults = await Task.WhenAll(
            others.Select(other => other.SearchAsync(query.Vector_, ReferenceResults, cancellationToken)));
        return otherResults.SelectMany(ids => ids).Append(query.Id);
    }

    // Decides whether a vector's absence from the results is the index's fault. It is not if the replica does not store
    // the vector, or if the result list is full of vectors that are at least as near to the query.
    private async Task<bool> WasMissedAsync(string id, Vector query, IReadOnlyList<string> results, CancellationToken cancellationToken)
    {
        if (await replica.GetAsync(id, cancellationToken) is not { } expected)
        {
            return false;
        }

        if (results.Count < ShardScrubber.MaxResults)
        {
            return true;
        }

        if (await replica.GetAsync(results[^1], cancellationToken) is not { } furthest)
        {
            return false;
        }

        // If the possible metrics disagree, LearnMetricAsync tries to remove the wrong metric from `metrics`.
        var verdicts = Array.ConvertAll(metrics, metric => IsNearer(metric, query, expected, furthest));
        if (verdicts.Distinct().Count() > 1)
        {
            await LearnMetricAsync(query, results, cancellationToken);
        }

        // The index missed the vector if the vector is nearer than the furthest result.
        return metrics.All(metric => IsNearer(metric, query, expected, furthest));
    }

    // Finds out by which metric the replica ranks. Reads a few evenly spaced results, and if they are sorted by exactly
    // one of the possible metrics, drops the other metric.
    private async Task LearnMetricAsync(
        Vector query, IReadOnlyList<string> results, CancellationToken cancellationToken)
    {
        var reads = results.Chunk(results.Count / RankingProbes)
            .Select(ids => replica.GetAsync(ids[0], cancellationToken));
        var ranked = (await Task.WhenAll(reads)).OfType<Vector>().ToArray();
        var fitting = Array.FindAll(metrics, metric => IsSortedBy(metric, query, ranked));
        metrics = fitting.Length == 1 ? fitting : metrics;
    }

    private static bool IsSortedBy(string metric, Vector query, Vector[] vectors) =>
        vectors.Zip(vectors.Skip(1)).All(pair => !IsNearer(metric, query, vector: pair.Second, other: pair.First));

    // Whether `vector` is nearer to the query than `other`, by more than a rounding error. The tolerance is absolute
    // for cosine distances, which lie between 0 and 2, and relative for the other metrics.
    private static bool IsNearer(string metric, Vector query, Vector vector, Vector other)
    {
        var limit = Measure(metric, query, other);
        var scale = metric == "cosine" ? 1 : Math.Abs(limit);
        return Measure(metric, query, vector) < limit - (TieTolerance * scale);
    }

    private static double Measure(string metric, Vector from, Vector to) => metric switch
    {
        "dot" => -Dot(from, to),
        "euclidean" => from.Vector_.Zip(to.Vector_, (left, right) => Math.Pow((double)left - right, 2)).Sum(),
        _ => CosineDistance(from, to),
    };

    private static double CosineDistance(Vector from, Vector to)
    {
        var dot = Dot(from, to);

        // Orthogonal vectors have the distance 1. So does a zero vector, which would cause a division by zero.
        return dot == 0 ? 1 : 1 - (dot / Math.Sqrt(Dot(from, from) * Dot(to, to)));
    }

    private static double Dot(Vector from, Vector to) => from.Vector_.Zip(to.Vector_, (left, right) => (double)left * right).Sum();
}
