using System.Globalization;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>Writes and deletes the vectors of a collection, directly in the shard groups of its workers. Safe for concurrent callers.</summary>
public sealed class LiveCollection
{
    private static readonly TimeSpan LoadPause = TimeSpan.FromMilliseconds(5);

    private readonly Lock gate = new();
    private readonly GetCollectionStatusResponse status;
    private readonly ShardGroups groups;
    private readonly CollectionRoutes routes;
    private readonly Random random = new(1);
    private readonly List<string> ids = [];
    private int written;

    internal LiveCollection(GetCollectionStatusResponse status, ShardGroups groups) =>
        (this.status, this.groups, routes) = (status, groups, CollectionRoutes.From(status));

    /// <summary>Its name.</summary>
    public string Name => status.Name;

    /// <summary>The ids that were written and not deleted.</summary>
    public string[] Ids
    {
        get
        {
            lock (gate)
            {
                return [.. ids];
            }
        }
    }

    /// <summary>Writes new vectors with random values.</summary>
    /// <returns>Their ids.</returns>
    /// <exception cref="InvalidOperationException">A shard has no majority.</exception>
    public string[] Write(int count)
    {
        lock (gate)
        {
            return [.. Enumerable.Range(0, count).Select(_ => TryWrite() ?? throw NoMajority())];
        }
    }

    /// <summary>Deletes vectors.</summary>
    /// <exception cref="InvalidOperationException">A shard has no majority.</exception>
    public void Delete(params IEnumerable<string> vectorIds)
    {
        lock (gate)
        {
            if (!vectorIds.All(TryDelete))
            {
                throw NoMajority();
            }
        }
    }

    /// <summary>
    /// Starts a background load that writes two vectors and deletes a random vector every few milliseconds. Dispose the
    /// result to stop it. Operations on a shard without a majority are skipped.
    /// </summary>
    public BackgroundLoop StartLoad() => new(LoadPause, _ =>
    {
        lock (gate)
        {
            TryWrite();
            if (TryWrite() is not null)
            {
                TryDelete(ids[random.Next(ids.Count)]);
            }
        }

        return Task.CompletedTask;
    });

    private string? TryWrite()
    {
        // Scramble the counter, because ids that differ only in their last characters have similar hashes.
        var id = string.Create(CultureInfo.InvariantCulture, $"{SplitMix.Of((ulong)++written):x16}");
        var vector = new StoredVector(id, [.. Enumerable.Range(0, status.Dimension).Select(_ => (random.NextSingle() * 2) - 1)]);
        if (!groups.TryAppend(routes.ShardOf(id).Id, new VectorWrite(KeyHash.Of(id), vector)))
        {
            return null;
        }

        ids.Add(id);
        return id;
    }

    private bool TryDelete(string id)
    {
        if (!groups.TryAppend(routes.ShardOf(id).Id, new VectorWrite(KeyHash.Of(id), Deletes: true)))
        {
            return false;
        }

        ids.Remove(id);
        return true;
    }

    private InvalidOperationException NoMajority() => new($"a shard of '{Name}' cannot commit: most of its workers are stopped");
}
