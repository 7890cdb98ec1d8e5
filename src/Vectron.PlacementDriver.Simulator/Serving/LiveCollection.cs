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

    internal LiveCollection(GetCollectionStatusResponse status, ShardGroups groups)
    {
        this.status = status;
        this.groups = groups;
        routes = CollectionRoutes.From(status);
    }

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
            ArgumentOutOfRangeException.ThrowIfNegative(count);
            var newIds = new List<string>();
            for (var i = 0; i < count; i++)
            {
                EnsureCommitted(TryWriteNew(out var id));
                newIds.Add(id);
            }

            return [.. newIds];
        }
    }

    /// <summary>Gives existing vectors new random values.</summary>
    /// <exception cref="InvalidOperationException">Most workers of a shard are stopped.</exception>
    public void Update(params IEnumerable<string> vectorIds)
    {
        ArgumentNullException.ThrowIfNull(vectorIds);
        lock (gate)
        {
            foreach (var id in vectorIds)
            {
                EnsureCommitted(TryPutRandomValues(id));
            }
        }
    }

    /// <summary>Deletes vectors.</summary>
    /// <exception cref="InvalidOperationException">Most workers of a shard are stopped.</exception>
    public void Delete(params IEnumerable<string> vectorIds)
    {
        ArgumentNullException.ThrowIfNull(vectorIds);
        lock (gate)
        {
            foreach (var id in vectorIds)
            {
                EnsureCommitted(TryDelete(id));
            }
        }
    }

    /// <summary>
    /// Starts a background load that writes two vectors, updates a random one and deletes another, every few milliseconds.
    /// Dispose the result to stop it. Operations are skipped if most workers of their shard are stopped.
    /// </summary>
    public BackgroundLoop StartLoad() => new(LoadInterval, _ =>
    {
        RunLoadRound();
        return Task.CompletedTask;
    });

    private void RunLoadRound()
    {
        lock (gate)
        {
            // This write grows the collection. Each search scans all vectors, so on a busy machine a scrub could not
            // keep up with a collection that grows without limit.
            if (ids.Count < MaxLoadVectors)
            {
                TryWriteNew(out _);
            }

            // This write makes up for the deletion below, and ensures that there is an id to pick.
            var isWritten = TryWriteNew(out _);
            if (isWritten)
            {
                TryPutRandomValues(PickRandomId());
                TryDelete(PickRandomId());
            }
        }
    }

    private string PickRandomId() => ids[random.Next(ids.Count)];

    private bool TryWriteNew(out string id)
    {
        writeCount++;

        // Scramble the counter, because ids that differ only in their last characters have similar hashes.
        id = SplitMix.Of((ulong)writeCount).ToString("x16", CultureInfo.InvariantCulture);
        if (!TryPutRandomValues(id))
        {
            return false;
        }

        ids.Add(id);
        return true;
    }

    private bool TryPutRandomValues(string id)
    {
        var values = Enumerable.Range(0, status.Dimension).Select(_ => NextRandomValue());
        var vector = new StoredVector(id, [.. values]);
        return groups.TryWrite(GetShardId(id), new VectorWrite(KeyHash.Of(id), vector));
    }

    private float NextRandomValue()
    {
        var rangeWidth = ValueRange.Max - ValueRange.Min;
        return (random.NextSingle() * rangeWidth) + ValueRange.Min;
    }

    private bool TryDelete(string id)
    {
        if (!groups.TryWrite(GetShardId(id), new VectorWrite(KeyHash.Of(id), IsDeletion: true)))
        {
            return false;
        }

        ids.Remove(id);
        return true;
    }

    private void EnsureCommitted(bool isCommitted)
    {
        if (!isCommitted)
        {
            throw new InvalidOperationException($"a shard of '{Name}' cannot commit: most of its workers are stopped");
        }
    }
}
