using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Checks that a replica's searches find the vectors that it stores. <c>GetVector</c> reads the store, but searches use
/// an index, which a restart can leave incomplete.
/// </summary>
/// <remarks>
/// The check uses each sampled vector as a query, and expects the replica to find that same vector. Hits and misses add
/// up in the replica's <c>Recall</c>. The "dot" metric needs more: by the dot product, a vector need not be its own
/// nearest neighbour. So each query also goes to the other replicas, and their best results are expected too.
/// </remarks>
/// <param name="replica">The replica to check. It receives the result.</param>
/// <param name="replicas">All replicas of the shard.</param>
/// <param name="collectionMetric">The collection's distance metric.</param>
internal sealed class IndexCheck(CopyProbe replica, IReadOnlyList<CopyProbe> replicas, string collectionMetric)
{
    private const int MaxDotQueries = 25;
    private const int ResultsPerOtherReplica = 20;

    private readonly CopyProbe[] others = [.. replicas.Where(other => other != replica)];

    // The vectors that the replica's Recall already includes. Each vector counts only once.
    private readonly HashSet<string> countedIds = new(StringComparer.Ordinal);

    private readonly SearchRanking ranking = new(replica, collectionMetric);

    /// <summary>Searches the replica for sampled vectors until the result is clear or the sample is used up.</summary>
    public async Task RunAsync(IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        foreach (var query in ChooseQueries(sample))
        {
            if (replica.Check.Recall.IsSettled)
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
        return collectionMetric == "dot" ? queries.Take(MaxDotQueries) : queries;
    }

    private bool WasFoundByOthers(Vector vector) => others.Any(other => other.Check.FoundIds.Contains(vector.Id));

    private async Task SearchAndCountAsync(Vector query, CancellationToken cancellationToken)
    {
        // FindExpectedIdsAsync may search the other replicas. Search this replica afterwards, so that it has seen every
        // write that they have.
        var expectedIds = await FindExpectedIdsAsync(query, cancellationToken);
        var results = await replica.SearchAsync(query.Vector_, CopySearch.MaxResults, cancellationToken);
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
                replica.Check.MissedCandidateIds.Add(id);
            }
        }
    }

    private async Task<IEnumerable<string>> FindExpectedIdsAsync(Vector query, CancellationToken cancellationToken)
    {
        if (collectionMetric != "dot")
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
        replica.Check.Recall = replica.Check.Recall.Add(wasFound);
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

        var resultsHadRoom = results.Count < CopySearch.MaxResults;
        if (resultsHadRoom)
        {
            return true;
        }

        // The results are full, so the vector belongs in them only if it is nearer than the furthest result.
        return await ranking.IsNearerThanFurthestAsync(expected, query, results, cancellationToken);
    }
}
