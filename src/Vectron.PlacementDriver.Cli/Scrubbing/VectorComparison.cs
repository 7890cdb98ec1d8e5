using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Compares what the replicas of a shard hold under one id.</summary>
/// <remarks>
/// A replica that missed a write looks the same as the others having missed a delete. So a vector exists if a majority holds it.
/// Otherwise the replicas that the driver has proven complete decide by vote. If none is proven, one holder is enough.
/// </remarks>
/// <param name="Expected">The vector that every replica should hold; null if none should.</param>
/// <param name="Lacking">The replicas that lack it.</param>
/// <param name="Stale">The replicas that hold something else.</param>
internal sealed record VectorComparison(Vector? Expected, IReadOnlyList<CopyProbe> Lacking, IReadOnlyList<CopyProbe> Stale)
{
    /// <summary>Reads a vector from all replicas that still answer, and compares.</summary>
    public static async Task<VectorComparison> ReadAsync(IReadOnlyList<CopyProbe> replicas, string id, CancellationToken cancellationToken)
    {
        var all = await Task.WhenAll(replicas.Select(async replica => (Replica: replica, Vector: await replica.GetAsync(id, cancellationToken))));
        var answers = all.Where(answer => answer.Replica.Failure is null).ToArray();
        var holders = answers.Where(answer => answer.Vector is not null).ToArray();
        var proven = replicas.Count(replica => replica.Copy.Proven);
        var votesFor = holders.Count(holder => holder.Replica.Copy.Proven);
        var votesAgainst = answers.Count(answer => answer.Replica.Copy.Proven) - votesFor;
        var exists = proven == 0
            || 2 * holders.Length > replicas.Count
            || 2 * votesFor > proven
            || (2 * votesFor == proven && 2 * holders.Length == replicas.Count);
        if (!exists && 2 * votesAgainst < proven)
        {
            // The proven replicas that did not answer would decide.
            return new VectorComparison(null, [], []);
        }

        var expected = !exists
            ? null
            : holders.GroupBy(holder => holder.Vector)
                .OrderByDescending(same => same.Count())
                .ThenByDescending(same => same.Any(holder => holder.Replica.Copy.Proven))
                .FirstOrDefault()?.Key;
        return new VectorComparison(
            expected,
            [.. answers.Where(answer => answer.Vector is null && expected is not null).Select(answer => answer.Replica)],
            [.. holders.Where(holder => !holder.Vector!.Equals(expected)).Select(holder => holder.Replica)]);
    }

    /// <summary>The differences that a later reading shows too. There are none if the vector has changed meanwhile.</summary>
    public VectorComparison Intersect(VectorComparison later) => Equals(Expected, later.Expected)
        ? new(Expected, [.. Lacking.Intersect(later.Lacking)], [.. Stale.Intersect(later.Stale)])
        : new(later.Expected, [], []);
}
