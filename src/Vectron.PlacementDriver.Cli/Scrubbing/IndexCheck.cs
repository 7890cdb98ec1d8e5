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
    private readonly HashSet<string> soughtIds = new(StringComparer.Ordinal);

    // The metrics by which the replica may rank. Vectron's workers rank "dot" by Euclidean distance.
    private string[] metrics = distance == "dot" ? ["dot", "euclidean"] : [distance];

    /// <summary>Searches the replica for sampled vectors until the result is clear or the sample is used up.</summary>
    public async Task RunAsync(IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        // A vector that only this replica's own searches have turned up would flatter its index.
        Vector[] independent = [.. sample.Where(vector => others.Any(other => other.FoundIds.Contains(vector.Id)))];
        var queries = independent.Length > 0 ? independent : sample;
        foreach (var query in queries.Take(distance == "dot" ? MaxDotQueries : queries.Count).TakeWhile(_ => !replica.Recall.IsSettled))
        {
            // Search this replica last, so that it has seen every write that the others have.
            var expectedIds = await FindExpectedIdsAsync(query, cancellationToken);
            var results = await replica.SearchAsync(query.Vector_, ShardScrubber.MaxResults, cancellationToken);
            foreach (var id in expectedIds)
            {
                if (!soughtIds.Contains(id) && (results.Contains(id) || await WasMissedAsync(id, query, results, cancellationToken)))
                {
                    soughtIds.Add(id);
                    replica.Recall = replica.Recall.Add(results.Contains(id));
                }
            }
        }
    }

    // By the dot product, a vector is not its own nearest neighbour. So also expect what the other replicas find.
    private async Task<IEnumerable<string>> FindExpectedIdsAsync(Vector query, CancellationToken cancellationToken) => distance == "dot"
        ? (await Task.WhenAll(others.Select(other => other.SearchAsync(query.Vector_, ReferenceResults, cancellationToken)))).SelectMany(ids => ids).Append(query.Id)
        : [query.Id];

    // The index is not to blame if the replica does not store the vector, or if all results are at least as near.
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

        var verdicts = Array.ConvertAll(metrics, metric => IsNearer(metric, query, expected, furthest));
        if (verdicts.Distinct().Count() > 1)
        {
            await LearnMetricAsync(query, results, cancellationToken);
        }

        return metrics.All(metric => IsNearer(metric, query, expected, furthest));
    }

    // Keeps one metric if only that one explains the order of some results.
    private async Task LearnMetricAsync(
        Vector query, IReadOnlyList<string> results, CancellationToken cancellationToken)
    {
        var reads = results.Chunk(results.Count / RankingProbes)
            .Select(ids => replica.GetAsync(ids[0], cancellationToken));
        var ranked = (await Task.WhenAll(reads)).OfType<Vector>().ToArray();
        var fitting = Array.FindAll(metrics, metric =>
            !ranked.Zip(ranked.Skip(1)).Any(pair => IsNearer(metric, query, pair.Second, pair.First)));
        metrics = fitting.Length == 1 ? fitting : metrics;
    }

    private static bool IsNearer(string metric, Vector query, Vector vector, Vector other)
    {
        var limit = Measure(metric, query, other);
        return Measure(metric, query, vector) < limit - (TieTolerance * (metric == "cosine" ? 1 : Math.Abs(limit)));
    }

    private static double Measure(string metric, Vector from, Vector to) => metric switch
    {
        "dot" => -Dot(from, to),
        "euclidean" => from.Vector_.Zip(to.Vector_, (left, right) => Math.Pow((double)left - right, 2)).Sum(),
        _ => Dot(from, to) is var dot and not 0 ? 1 - (dot / Math.Sqrt(Dot(from, from) * Dot(to, to))) : 1,
    };

    private static double Dot(Vector from, Vector to) => from.Vector_.Zip(to.Vector_, (left, right) => (double)left * right).Sum();
}
