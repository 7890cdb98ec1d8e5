using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Checks the copy on a search-only worker. Such a worker refuses <c>GetVector</c>, so this check searches for the
/// sampled vectors instead.
/// </summary>
/// <remarks>
/// Searches are approximate, and the copy lags behind its shard. So each search is retried for about two seconds. A
/// vector counts as missing only if it is always in a replica's top 10 results and never in the copy's top 100.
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
            copy.RecordFailure("no replica could be read for comparison");
            return;
        }

        var possiblyMissing = await ChooseTargetsAsync(referenceReplica, sample, cancellationToken);
        var sampled = possiblyMissing.Count;
        for (var round = 0; round < MaxRounds && possiblyMissing.Count > 0 && copy.Failure is null; round++)
        {
            await Task.Delay(round == 0 ? TimeSpan.Zero : RoundDelay, time, cancellationToken);
            foreach (var (id, vector) in possiblyMissing.ToArray())
            {
                // Vary the query and the result count in each round. The worker caches results, and an identical query
                // would miss the same vector again.
                float[] query = [.. vector.Select(value => value * (1 + (QueryJitter * (Random.Shared.NextSingle() - 0.5f))))];
                var resultIds = await copy.SearchAsync(query, ShardScrubber.MaxResults - round, cancellationToken);

                // A failed search does not throw: it returns no ids, and sets the Failure that is checked below.
                var isMissing = !resultIds.Contains(id)
                    && (await referenceReplica.SearchAsync(query, ReplicaTopK, cancellationToken)).Contains(id);
                if (!isMissing)
                {
                    possiblyMissing.Remove(id);
                }
            }
        }

        if (referenceReplica.Failure is not null)
        {
            copy.RecordFailure($"the replica on worker {referenceReplica.Copy.WorkerId} stopped answering during the comparison");
        }

        if (copy.Failure is null)
        {
            copy.Findings = new CopyFindings { Sampled = sampled, Held = sampled - possiblyMissing.Count };
            copy.Findings.Missing.AddRange(possiblyMissing.Keys);
        }
    }

    private static CopyProbe? FindBestReplica(IReadOnlyList<CopyProbe> replicas) => replicas
        .Where(replica => replica.Failure is null)
        .OrderBy(replica => replica.Findings.Missing.Count + replica.Findings.Stale.Count)
        .ThenBy(replica => replica.Recall.IsPoor(wasPoor: false))
        .FirstOrDefault();

    // Chooses the ids to look for, each with its query vector. With the dot product metric, a search for a vector may
    // not return that vector. In that case, the id of the top result is used instead.
    private static async Task<Dictionary<string, IEnumerable<float>>> ChooseTargetsAsync(
        CopyProbe referenceReplica, IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        var targets = new Dictionary<string, IEnumerable<float>>(StringComparer.Ordinal);
        foreach (var vector in sample)
        {
            var resultIds = await referenceReplica.SearchAsync(vector.Vector_, ReplicaTopK, cancellationToken);
            if (resultIds is [var nearest, ..])
            {
                targets.TryAdd(resultIds.Contains(vector.Id) ? vector.Id : nearest, vector.Vector_);
            }
        }

        return targets;
    }
}
