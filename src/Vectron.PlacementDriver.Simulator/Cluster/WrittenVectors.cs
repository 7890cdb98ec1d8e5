namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// Remembers the keys of acknowledged writes, so that the gateway can read them back. For a very large collection it
/// keeps a random sample.
/// </summary>
internal sealed class WrittenVectors(Random random)
{
    private const int MaxKeys = 10_000;

    private readonly Dictionary<string, List<ulong>> keys = new(StringComparer.Ordinal);

    /// <summary>Adds an acknowledged vector.</summary>
    public void Add(string collection, ulong key)
    {
        if (!keys.TryGetValue(collection, out var known))
        {
            keys[collection] = known = [];
        }

        if (known.Count < MaxKeys)
        {
            known.Add(key);
        }
        else
        {
            known[random.Next(MaxKeys)] = key;
        }
    }

    /// <summary>Forgets the vectors of a collection.</summary>
    public void Forget(string collection) => keys.Remove(collection);

    /// <summary>The vectors of a collection.</summary>
    public IReadOnlyCollection<ulong> All(string collection) => keys.GetValueOrDefault(collection) ?? [];

    /// <summary>A random vector of a collection; null if there is none.</summary>
    public ulong? Any(string collection) =>
        keys.TryGetValue(collection, out var known) ? known[random.Next(known.Count)] : null;
}
