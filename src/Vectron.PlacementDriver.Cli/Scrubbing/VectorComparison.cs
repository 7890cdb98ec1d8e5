using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Compares the vectors that a shard's replicas return for one id.</summary>
/// <remarks>
/// If only some replicas hold a vector, either the others missed a write, or the holders missed a delete. A deletion
/// cannot be observed, only an absence. So the vector counts as deleted only if a majority of the replicas with a vote
/// (see <see cref="CopyProbe.HasVote"/>) lacks it, and no majority of all replicas holds it. In a tie it exists.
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
        var voterCount = replicas.Count(replica => replica.HasVote);
        var votesFor = holders.Count(holder => holder.Replica.HasVote);
        var votesAgainst = responses.Count(response => response.Replica.HasVote) - votesFor;
        var exists = 2 * holders.Length > replicas.Count || 2 * votesFor >= voterCount;
        if (!exists && 2 * votesAgainst <= voterCount)
        {
            // Undecided: the result depends on voters that did not answer.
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
