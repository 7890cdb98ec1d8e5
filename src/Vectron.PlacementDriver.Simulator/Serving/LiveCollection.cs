using System.Globalization;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>
/// Writes and deletes a collection's vectors by appending directly to the logs of its shard groups. Safe for concurrent
/// callers.
/// </summary>
public sealed class LiveCollection
{
    private const int MaxLoadVectors = 1_000;

    private static readonly TimeSpan LoadInterval = TimeSpan.FromMilliseconds(5);

    private readonly Lock gate = new();
    private readonly GetCollectionStatusResponse status;
    private readonly ShardGroups groups;
    private readonly CollectionRoutes routes;
    private readonly Random random = new(1);
    private readonly List<string> ids = [];
    private int writeCount;

    internal LiveCollection(GetCollectionStatusResponse status, ShardGroups groups) =>
        (this.status, this.groups, routes) = (status, groups, CollectionRoutes.From(status));

    /// <summary>The collection's name.</summary>
    public string Name => status.Name;

    /// <summary>The range of the components of new vectors.</summary>
    public (float Min, float Max) ValueRange { get; set; } = (-1, 1);

    /// <summary>The ids of the vectors that were written and not deleted.</summary>
    public string[] VectorIds
    {
        get
        {
            lock (gate)
            {
                return [.. ids];
            }
        }
    }

    /// <summary>The shard that a vector belongs to.</summary>
    public ulong GetShardId(string vectorId) => routes.ShardOf(vectorId).Id;

    /// <summary>Writes new vectors with random values.</summary>
    /// <returns>The ids of the new vectors.</returns>
    /// <exception cref="InvalidOperationException">Most workers of a shard are stopped.</exception>
    public string[] Write(int count)
    {
        lock (gate)
        {
            return [.. Enumerable.Range(0, count).Select(_ => TryWrite() ?? throw CreateNoMajorityException())];
        }
    }

    /// <summary>Gives existing vectors new random values.</summary>
    /// <exception cref="InvalidOperationException">Most workers of a shard are stopped.</exception>
    public void Update(params IEnumerable<string> vectorIds)
    {
        lock (gate)
        {
            if (!vectorIds.All(TryPut))
            {
                throw CreateNoMajorityException();
            }
        }
    }

    /// <summary>Deletes vectors.</summary>
    /// <exception cref="InvalidOperationException">Most workers of a shard are stopped.</exception>
    public void Delete(params IEnumerable<string> vectorIds)
    {
        lock (gate)
        {
            if (!vectorIds.All(TryDelete))
            {
                throw CreateNoMajorityException();
            }
        }
    }

    /// <summary>
    /// Starts a background load that writes two vectors, updates a random one and deletes another, every few milliseconds.
    /// Dispose the result to stop it. Operations are skipped if most workers of their shard are stopped.
    /// </summary>
    public BackgroundLoop StartLoad() => new(LoadInterval, _ =>
    {
        lock (gate)
        {
            // Stop growing at MaxLoadVectors. Each search scans all vectors, so on a busy machine a scrub could not
            // keep up with a collection that grows without limit.
            if (ids.Count < MaxLoadVectors)
            {
                TryWrite();
            }

            if (TryWrite() is not null)
            {
                TryPut(ids[random.Next(ids.Count)]);
                TryDelete(ids[random.Next(ids.Count)]);
            }
        }

        return Task.CompletedTask;
    });

    private string? TryWrite()
    {
        // Scramble the counter, because ids that differ only in their last characters have similar hashes.
        var id = string.Create(CultureInfo.InvariantCulture, $"{SplitMix.Of((ulong)++writeCount):x16}");
        if (!TryPut(id))
        {
            return null;
        }

        ids.Add(id);
        return id;
    }

    private bool TryPut(string id)
    {
        var vector = new StoredVector(id, [.. Enumerable.Range(0, status.Dimension).Select(_ => (random.NextSingle() * (ValueRange.Max - ValueRange.Min)) + ValueRange.Min)]);
        return groups.TryAppend(routes.ShardOf(id).Id, new VectorWrite(KeyHash.Of(id), vector));
    }

    private bool TryDelete(string id)
    {
        if (!groups.TryAppend(routes.ShardOf(id).Id, new VectorWrite(KeyHash.Of(id), IsDeletion: true)))
        {
            return false;
        }

        ids.Remove(id);
        return true;
    }

    private InvalidOperationException CreateNoMajorityException() => new($"a shard of '{Name}' cannot commit: most of its workers are stopped");
}
