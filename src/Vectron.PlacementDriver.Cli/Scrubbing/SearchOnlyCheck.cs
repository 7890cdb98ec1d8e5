using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Checks the copy on a search-only worker. Such a worker refuses <c>GetVector</c>, so this check searches for the
/// sampled vectors instead.
/// </summary>
/// <remarks>
/// Searches are approximate, and the copy lags behind its shard. So a vector counts as missing only if it stays in a
/// replica's top 10 results for two seconds and never appears in the copy's top 100.
/// </remarks>
internal static class SearchOnlyCheck
{
    private const int Rounds = 9;
    private const int ReplicaTopK = 10;
    private const float Jitter = 0.01f;

    private static readonly TimeSpan RoundDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Checks a copy, and records the findings in its probe.</summary>
    public static async Task RunAsync(
        CopyProbe copy, IReadOnlyList<CopyProbe> replicas, IReadOnlyList<Vector> sample, TimeProvider time, CancellationToken cancellationToken)
    {
        if (replicas.Where(replica => replica.Failure is null).MinBy(replica => replica.Missing.Count + replica.Stale.Count) is not { } reference)
        {
            copy.Fail("no replica could be read for comparison");
            return;
        }

        var suspects = await ChooseTargetsAsync(reference, sample, cancellationToken);
        copy.Sampled = suspects.Count;
        for (var round = 0; round < Rounds && suspects.Count > 0 && copy.Failure is null; round++)
        {
            await Task.Delay(round == 0 ? TimeSpan.Zero : RoundDelay, time, cancellationToken);
            foreach (var (id, vector) in suspects.ToArray())
            {
                // Vary the query and k: the index would miss the same vector again for the same query, and the worker
                // caches results.
                float[] query = [.. vector.Select(value => value * (1 + (Jitter * (Random.Shared.NextSingle() - 0.5f))))];
                var found = await copy.SearchAsync(query, ShardScrub.MaxResults - round, cancellationToken);
                if (found.Contains(id) || !(await reference.SearchAsync(query, ReplicaTopK, cancellationToken)).Contains(id))
                {
                    suspects.Remove(id);
                }
            }
        }

        if (reference.Failure is not null)
        {
            copy.Fail($"the replica on worker {reference.Copy.WorkerId} stopped answering during the comparison");
        }

        foreach (var id in suspects.Keys.Where(_ => copy.Failure is null))
        {
            copy.Missing.Add(id);
        }
    }

    // With the dot product, a search for a vector may not return that vector. In that case, look for the top result
    // instead.
    private static async Task<Dictionary<string, IEnumerable<float>>> ChooseTargetsAsync(
        CopyProbe reference, IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        var targets = new Dictionary<string, IEnumerable<float>>(StringComparer.Ordinal);
        foreach (var vector in sample)
        {
            if (await reference.SearchAsync(vector.Vector_, ReplicaTopK, cancellationToken) is [var nearest, ..] found)
            {
                targets.TryAdd(found.Contains(vector.Id) ? vector.Id : nearest, vector.Vector_);
            }
        }

        return targets;
    }
}
