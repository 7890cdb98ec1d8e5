using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Compares the vectors that a shard's replicas return for one id.</summary>
/// <remarks>
/// If only some replicas hold a vector, either the other replicas missed a write, or the holders missed a delete. The
/// vector is considered to exist if a majority of the replicas hold it. Otherwise, a vote among the proven
/// replicas (those known to be complete) decides. If no replica is proven, one holder is enough for the vector to
/// exist.
/// </remarks>
/// <param name="Expected">The vector that every replica should hold; null if the vector should not exist.</param>
/// <param name="Lacking">The replicas that lack the vector.</param>
/// <param name="Stale">The replicas that hold a different value, or still hold the vector after it was deleted.</param>
internal sealed record VectorComparison(Vector? Expected, IReadOnlyList<CopyProbe> Lacking, IReadOnlyList<CopyProbe> Stale)
{
    /// <summary>Reads a vector from all replicas that have not failed, and compares the results.</summary>
    public static async Task<VectorComparison> ReadAsync(IReadOnlyList<CopyProbe> replicas, string id, CancellationToken cancellationToken)
    {
        var reads = await Task.WhenAll(replicas.Select(async replica => (Replica: replica, Vector: await replica.GetAsync(id, cancellationToken))));
        var responses = reads.Where(response => response.Replica.Failure is null).ToArray();
        var holders = responses.Where(response => response.Vector is not null).ToArray();
        var provenCount = replicas.Count(replica => replica.Copy.Proven);
        var votesFor = holders.Count(holder => holder.Replica.Copy.Proven);
        var votesAgainst = responses.Count(response => response.Replica.Copy.Proven) - votesFor;
        var exists = provenCount == 0
            || 2 * holders.Length > replicas.Count
            || 2 * votesFor > provenCount
            || (2 * votesFor == provenCount && 2 * holders.Length == replicas.Count);
        if (!exists && 2 * votesAgainst < provenCount)
        {
            // Undecided: the result depends on proven replicas that did not answer.
            return new VectorComparison(null, [], []);
        }

        var expected = !exists
            ? null
            : holders.GroupBy(holder => holder.Vector)
                .OrderByDescending(sameValue => sameValue.Count())
                .ThenByDescending(sameValue => sameValue.Any(holder => holder.Replica.Copy.Proven))
                .FirstOrDefault()?.Key;
        return new VectorComparison(
            expected,
            [.. responses.Where(response => response.Vector is null && expected is not null).Select(response => response.Replica)],
            [.. holders.Where(holder => !holder.Vector!.Equals(expected)).Select(holder => holder.Replica)]);
    }

    /// <summary>
    /// Keeps only the differences that a later read confirms. If the vector has changed between the reads, no
    /// difference is kept.
    /// </summary>
    public VectorComparison Intersect(VectorComparison later) => Equals(Expected, later.Expected)
        ? new(Expected, [.. Lacking.Intersect(later.Lacking)], [.. Stale.Intersect(later.Stale)])
        : new(later.Expected, [], []);
}
