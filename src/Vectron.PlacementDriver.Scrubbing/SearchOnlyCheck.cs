using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Checks the copy on a search-only worker. Such a worker refuses <c>GetVector</c>, so this check searches for the
/// sampled vectors instead.
/// </summary>
/// <remarks>
/// Searches are approximate, and the copy lags behind its shard. So a vector counts as missing only if, in every round
/// over about two seconds, a replica finds it and the copy does not.
/// </remarks>
internal static class SearchOnlyCheck
{
    private const int MaxRounds = 9;
    private const int ReplicaTopK = 10;
    private const float QueryJitter = 0.01f;

    private static readonly TimeSpan RoundDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Checks a copy, and records the findings in its probe.</summary>
    public static async Task RunAsync(
        CopyProbe copy, IReadOnlyList<CopyProbe> replicas, IReadOnlyList<Vector> sample, TimeProvider time, CancellationToken cancellationToken)
    {
        if (FindBestReplica(replicas) is not { } referenceReplica)
        {
            copy.Check.RecordFailure("no replica could be read for comparison");
            return;
        }

        // Each round removes the vectors that no longer seem missing.
        var possiblyMissing = await ChooseQueriesByIdAsync(referenceReplica, sample, cancellationToken);
        var sampled = possiblyMissing.Count;
        for (var round = 0; round < MaxRounds; round++)
        {
            if (possiblyMissing.Count == 0 || copy.Failure is not null)
            {
                break;
            }

            var delay = round == 0 ? TimeSpan.Zero : RoundDelay;
            await Task.Delay(delay, time, cancellationToken);
            foreach (var (id, vector) in possiblyMissing.ToArray())
            {
                if (!await SeemsMissingAsync(copy, referenceReplica, id, vector, round, cancellationToken))
                {
                    possiblyMissing.Remove(id);
                }
            }
        }

        // A failed search does not throw, but returns no ids. So the findings count only if neither probe has failed.
        if (referenceReplica.Failure is not null)
        {
            copy.Check.RecordFailure(
                $"the replica on worker {referenceReplica.Copy.WorkerId} stopped answering during the comparison");
        }

        if (copy.Failure is null)
        {
            copy.Check.Findings = new CopyFindings { Sampled = sampled, Correct = sampled - possiblyMissing.Count };
            copy.Check.Findings.Missing.AddRange(possiblyMissing.Keys);
        }
    }

    // Prefers the fewest wrong vectors, and then a sound search index.
    private static CopyProbe? FindBestReplica(IReadOnlyList<CopyProbe> replicas) => replicas
        .Where(replica => replica.Failure is null)
        .OrderBy(replica => replica.Check.Findings.Missing.Count + replica.Check.Findings.Stale.Count)
        .ThenBy(HasClearlyPoorIndex)
        .FirstOrDefault();

    // Judges by this scrub's searches alone, whatever earlier scrubs have found.
    private static bool HasClearlyPoorIndex(CopyProbe replica) => replica.Check.Recall.IsPoor(wasPoor: false);

    // Chooses the ids to look for, each with its query vector. With the dot product metric, a search for a vector may
    // not return that vector. In that case, the id of the top result is used instead.
    private static async Task<Dictionary<string, IEnumerable<float>>> ChooseQueriesByIdAsync(
        CopyProbe referenceReplica, IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        var queriesById = new Dictionary<string, IEnumerable<float>>(StringComparer.Ordinal);
        foreach (var vector in sample)
        {
            var resultIds = await referenceReplica.SearchAsync(vector.Vector_, ReplicaTopK, cancellationToken);
            if (resultIds.Count > 0)
            {
                var expectedId = resultIds.Contains(vector.Id) ? vector.Id : resultIds[0];
                queriesById.TryAdd(expectedId, vector.Vector_);
            }
        }

        return queriesById;
    }

    private static async Task<bool> SeemsMissingAsync(
        CopyProbe copy,
        CopyProbe referenceReplica,
        string id,
        IEnumerable<float> vector,
        int round,
        CancellationToken cancellationToken)
    {
        // Vary the query and the result count in each round. The worker caches results, and an identical query would
        // miss the same vector again.
        var query = vector.Select(AddJitter).ToArray();
        var resultCount = CopySearch.MaxResults - round;
        var foundByCopy = await copy.SearchAsync(query, resultCount, cancellationToken);
        if (foundByCopy.Contains(id))
        {
            return false;
        }

        // The miss counts only if the replica finds the vector with the same query. To avoid false alarms, the replica
        // must have it in its top 10, whereas the copy could return about 100 results.
        var foundByReplica = await referenceReplica.SearchAsync(query, ReplicaTopK, cancellationToken);
        return foundByReplica.Contains(id);
    }

    private static float AddJitter(float value)
    {
        var relativeChange = QueryJitter * (Random.Shared.NextSingle() - 0.5f);
        return value * (1 + relativeChange);
    }
}
