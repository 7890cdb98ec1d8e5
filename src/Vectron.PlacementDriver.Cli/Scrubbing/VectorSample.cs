namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Collects vector ids from the replicas of a shard. Workers cannot list their ids, so the replicas are searched, and
/// each probe remembers what its searches returned.
/// </summary>
/// <remarks>
/// A random query may lie far from all vectors, where every search returns the same few. So only one small search is
/// random. The other queries are derived from vectors that were already found.
/// </remarks>
internal static class VectorSample
{
    private const int SeedResults = 10;

    // A query lies up to this many times further from a known vector than another known vector does. Long steps reach
    // other clusters of vectors, and short steps reach the inside of a cluster.
    private const float MaxStep = 16;

    /// <summary>Searches the replicas.</summary>
    /// <returns>The ids that any replica returned, in random order.</returns>
    public static async Task<string[]> CollectAsync(IReadOnlyList<CopyProbe> replicas, int dimension, int searches, CancellationToken cancellationToken)
    {
        await Task.WhenAll(replicas.Select(async replica =>
        {
            replica.FoundIds.UnionWith(await replica.SearchAsync(CreateRandomQuery(dimension), SeedResults, cancellationToken));
            for (var i = 0; i < searches; i++)
            {
                var query = await PickAsync(replica, cancellationToken) is { } start && await PickAsync(replica, cancellationToken) is { } other
                    ? DeriveQuery(start, other)
                    : CreateRandomQuery(dimension);
                replica.FoundIds.UnionWith(await replica.SearchAsync(query, ShardScrubber.MaxResults, cancellationToken));
            }
        }));
        string[] sample = [.. replicas.SelectMany(replica => replica.FoundIds).Distinct(StringComparer.Ordinal)];
        Random.Shared.Shuffle(sample);
        return sample;
    }

    // Takes a step in a random direction. Its length follows the scale of the data.
    private static float[] DeriveQuery(IReadOnlyList<float> start, IReadOnlyList<float> other)
    {
        var spread = start.Zip(other, (left, right) => Math.Abs(left - right)).DefaultIfEmpty().Max();
        var step = (spread > 0 ? spread : start.Select(Math.Abs).Append(1).Max()) * MathF.Pow(MaxStep, Random.Shared.NextSingle());
        return [.. start.Zip(CreateRandomQuery(start.Count), (value, direction) => value + (step * direction) is var moved && float.IsFinite(moved) ? moved : value)];
    }

    private static float[] CreateRandomQuery(int dimension) => [.. Enumerable.Range(0, dimension).Select(_ => (2 * Random.Shared.NextSingle()) - 1)];

    private static async Task<IReadOnlyList<float>?> PickAsync(CopyProbe replica, CancellationToken cancellationToken) => replica.FoundIds.Count == 0
        ? null
        : (await replica.GetAsync(replica.FoundIds.ElementAt(Random.Shared.Next(replica.FoundIds.Count)), cancellationToken))?.Vector_;
}
