using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Checks that a replica's searches find the vectors that it stores. <c>GetVector</c> reads the store, but searches use
/// an index, which a restart or a refill can leave incomplete.
/// </summary>
/// <remarks>
/// The check uses each sampled vector as a query, and expects the replica to find that same vector. Hits and misses add
/// up in the replica's <c>Recall</c>. The "dot" metric needs more: by the dot product, a vector need not be its own
/// nearest neighbour. So each query also goes to the other replicas, and their best results are expected too.
/// </remarks>
/// <param name="replica">The replica to check. It receives the result.</param>
/// <param name="replicas">All replicas of the shard.</param>
/// <param name="distance">The collection's distance metric.</param>
internal sealed class IndexCheck(CopyProbe replica, IReadOnlyList<CopyProbe> replicas, string distance)
{
    private const int MaxDotQueries = 25;
    private const int ResultsPerOtherReplica = 20;
    private const int ResultsToLearnMetric = 5;

    // Workers compute in single precision, so they may rank two vectors either way if their distances are this close.
    private const double TieTolerance = 1e-5;

    private readonly CopyProbe[] others = [.. replicas.Where(other => other != replica)];

    // The vectors that the replica's Recall already includes. Each vector counts only once.
    private readonly HashSet<string> countedIds = new(StringComparer.Ordinal);

    // The metrics by which the replica may rank. In a "dot" collection, a worker may use the dot product or, as
    // Vectron's workers do, the Euclidean distance. Both are possible until LearnMetricAsync rules one out.
    private string[] possibleMetrics = distance == "dot" ? ["dot", "euclidean"] : [distance];

    /// <summary>Searches the replica for sampled vectors until the result is clear or the sample is used up.</summary>
    public async Task RunAsync(IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        foreach (var query in ChooseQueries(sample))
        {
            if (replica.Recall.IsSettled)
            {
                return;
            }

            await SearchAndCountAsync(query, cancellationToken);
        }
    }

    private IEnumerable<Vector> ChooseQueries(IReadOnlyList<Vector> sample)
    {
        // Prefer vectors that other replicas' searches found. A vector that only this replica found is known to be in
        // its index, so searching for that vector would make the index look better than it is.
        var foundByOthers = sample.Where(WasFoundByOthers).ToArray();
        var queries = foundByOthers.Length > 0 ? foundByOthers : sample;
        return distance == "dot" ? queries.Take(MaxDotQueries) : queries;
    }

    private bool WasFoundByOthers(Vector vector) => others.Any(other => other.FoundIds.Contains(vector.Id));

    private async Task SearchAndCountAsync(Vector query, CancellationToken cancellationToken)
    {
        // FindExpectedIdsAsync may search the other replicas. Search this replica afterwards, so that it has seen every
        // write that they have.
        var expectedIds = await FindExpectedIdsAsync(query, cancellationToken);
        var results = await replica.SearchAsync(query.Vector_, ShardScrubber.MaxResults, cancellationToken);
        foreach (var id in expectedIds)
        {
            if (countedIds.Contains(id))
            {
                continue;
            }

            if (results.Contains(id))
            {
                AddToRecall(id, wasFound: true);
            }
            else if (await ShouldHaveFoundAsync(id, query, results, cancellationToken))
            {
                AddToRecall(id, wasFound: false);
            }
        }
    }

    private async Task<IEnumerable<string>> FindExpectedIdsAsync(Vector query, CancellationToken cancellationToken)
    {
        if (distance != "dot")
        {
            return [query.Id];
        }

        var otherResults = await Task.WhenAll(
            others.Select(other => other.SearchAsync(query.Vector_, ResultsPerOtherReplica, cancellationToken)));
        return otherResults.SelectMany(ids => ids).Append(query.Id);
    }

    private void AddToRecall(string id, bool wasFound)
    {
        countedIds.Add(id);
        replica.Recall = replica.Recall.Add(wasFound);
    }

    // Decides whether a vector's absence from the results is the index's fault.
    private async Task<bool> ShouldHaveFoundAsync(
        string id, Vector query, IReadOnlyList<string> results, CancellationToken cancellationToken)
    {
        var expected = await replica.GetAsync(id, cancellationToken);
        if (expected is null)
        {
            // The replica does not store the vector, or has stopped answering.
            return false;
        }

        var resultsHadRoom = results.Count < ShardScrubber.MaxResults;
        if (resultsHadRoom)
        {
            return true;
        }

        // The results are full, so the vector belongs in them only if it is nearer than the furthest result.
        var furthest = await replica.GetAsync(results[^1], cancellationToken);
        if (furthest is null)
        {
            return false;
        }

        bool IsExpectedNearer(string metric) => IsNearer(metric, query, vector: expected, other: furthest);
        var nearerCount = possibleMetrics.Count(IsExpectedNearer);
        var metricsDisagree = nearerCount > 0 && nearerCount < possibleMetrics.Length;
        if (metricsDisagree)
        {
            await LearnMetricAsync(query, results, cancellationToken);
        }

        // If two metrics remain, blame the index only if the vector is nearer by both.
        return possibleMetrics.All(IsExpectedNearer);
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

    private static double Dot(Vector from, Vector to) => from.Vector_.Zip(to.Vector_, (left, right) => (double)left * right).Sum();
}
