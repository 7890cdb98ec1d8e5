namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Collects vector ids from the replicas of a shard. Workers cannot list their ids, so the replicas are searched, and
/// each replica's <see cref="CopyProbe"/> keeps the ids that were found.
/// </summary>
/// <remarks>
/// A random query may lie far from all vectors, where every search returns the same few. So after a first small random
/// search, queries are derived from vectors that were already found, whenever those can be read.
/// </remarks>
internal static class VectorSample
{
    private const int SeedResults = 10;

    // A query is a known vector plus a random step. The step's length is 1 to MaxStepFactor times the scale of the
    // data, which is estimated as the largest difference between two known vectors in any one component.
    // Long steps reach other clusters of vectors, and short steps reach the inside of a cluster.
    private const float MaxStepFactor = 16;

    /// <summary>Searches the replicas.</summary>
    /// <returns>The ids that any replica returned, in random order.</returns>
    public static async Task<string[]> CollectAsync(
        IReadOnlyList<CopyProbe> replicas, int dimension, int searches, CancellationToken cancellationToken)
    {
        await Task.WhenAll(replicas.Select(replica => SearchAsync(replica, dimension, searches, cancellationToken)));
        string[] sample = [.. replicas.SelectMany(replica => replica.Check.FoundIds).Distinct(StringComparer.Ordinal)];
        Random.Shared.Shuffle(sample);
        return sample;
    }

    private static async Task SearchAsync(
        CopyProbe replica, int dimension, int searches, CancellationToken cancellationToken)
    {
        var seedQuery = CreateRandomVector(dimension);
        replica.Check.FoundIds.UnionWith(await replica.SearchAsync(seedQuery, SeedResults, cancellationToken));
        for (var i = 0; i < searches; i++)
        {
            var query = await ChooseQueryAsync(replica, dimension, cancellationToken);
            var ids = await replica.SearchAsync(query, CopySearch.MaxResults, cancellationToken);
            replica.Check.FoundIds.UnionWith(ids);
        }
    }

    private static async Task<float[]> ChooseQueryAsync(
        CopyProbe replica, int dimension, CancellationToken cancellationToken)
    {
        // A read gives null if no id was found yet, the replica lacks the vector, or a call to the replica has failed.
        // A derived query needs two vectors, so the query is then random.
        var start = await TryReadRandomFoundVectorAsync(replica, cancellationToken);
        if (start is null)
        {
            return CreateRandomVector(dimension);
        }

        var other = await TryReadRandomFoundVectorAsync(replica, cancellationToken);
        return other is null ? CreateRandomVector(dimension) : DeriveQuery(start, other);
    }

    // Moves each component of start up or down by a random amount, at most by the length of the step.
    private static float[] DeriveQuery(IReadOnlyList<float> start, IReadOnlyList<float> other)
    {
        // The exponent lies between 0 and 1, so the factor lies between 1 and MaxStepFactor.
        var stepFactor = MathF.Pow(MaxStepFactor, Random.Shared.NextSingle());
        var stepLength = EstimateScale(start, other) * stepFactor;
        var direction = CreateRandomVector(start.Count);
        var query = new float[start.Count];
        for (var i = 0; i < query.Length; i++)
        {
            var moved = start[i] + (stepLength * direction[i]);
            query[i] = float.IsFinite(moved) ? moved : start[i];
        }

        return query;
    }

    private static float EstimateScale(IReadOnlyList<float> start, IReadOnlyList<float> other)
    {
        var differences = start.Zip(other, (left, right) => Math.Abs(left - right));
        var largestDifference = differences.DefaultIfEmpty(0).Max();
        if (largestDifference > 0)
        {
            return largestDifference;
        }

        // The two vectors are equal, so use their largest absolute component, but at least 1.
        return start.Select(Math.Abs).Append(1).Max();
    }

    // Each component lies between -1 and 1.
    private static float[] CreateRandomVector(int dimension) =>
        [.. Enumerable.Range(0, dimension).Select(_ => (2 * Random.Shared.NextSingle()) - 1)];

    private static async Task<IReadOnlyList<float>?> TryReadRandomFoundVectorAsync(
        CopyProbe replica, CancellationToken cancellationToken)
    {
        if (replica.Check.FoundIds.Count == 0)
        {
            return null;
        }

        var id = replica.Check.FoundIds.ElementAt(Random.Shared.Next(replica.Check.FoundIds.Count));
        return (await replica.GetAsync(id, cancellationToken))?.Vector_;
    }
}
