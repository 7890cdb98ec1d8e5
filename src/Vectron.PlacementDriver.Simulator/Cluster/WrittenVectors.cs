namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// Remembers the keys of acknowledged writes, so that the gateway can read them back. For a very large collection it
/// keeps a random sample. A deleted key stays, because a read must not find its vector.
/// </summary>
internal sealed class WrittenVectors(Random random)
{
    private const int MaxKeys = 10_000;

    private readonly Dictionary<string, List<ulong>> keysByCollection = new(StringComparer.Ordinal);

    /// <summary>Adds an acknowledged vector.</summary>
    public void Add(string collection, ulong key)
    {
        if (!keysByCollection.TryGetValue(collection, out var collectionKeys))
        {
            collectionKeys = [];
            keysByCollection[collection] = collectionKeys;
        }

        if (collectionKeys.Count < MaxKeys)
        {
            collectionKeys.Add(key);
        }
        else
        {
            collectionKeys[random.Next(MaxKeys)] = key;
        }
    }

    /// <summary>Forgets the vectors of a collection.</summary>
    public void Forget(string collection) => keysByCollection.Remove(collection);

    /// <summary>Returns the tracked keys of a collection.</summary>
    public IReadOnlyCollection<ulong> GetKeys(string collection) =>
        keysByCollection.GetValueOrDefault(collection) ?? [];

    /// <summary>Returns a random tracked key of a collection; null if there is none.</summary>
    public ulong? PickRandomKey(string collection)
    {
        if (!keysByCollection.TryGetValue(collection, out var collectionKeys))
        {
            return null;
        }

        return collectionKeys[random.Next(collectionKeys.Count)];
    }
}
