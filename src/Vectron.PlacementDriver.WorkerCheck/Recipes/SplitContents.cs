using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>What the collection of a split must hold. It finds what a worker has or reports instead.</summary>
internal sealed class SplitContents(LabWorker worker)
{
    // A search returns at most 100 ids, and must have room for each of them twice.
    private const int MaxHits = 100;

    // Null stands for a deleted point.
    private readonly SortedDictionary<string, Point?> points = new(StringComparer.Ordinal);
    private readonly HashSet<string> changedIds = [];
    private int versions;

    /// <summary>Returns an id. Its number comes first, because FNV-1a spreads the last bytes badly.</summary>
    public static string GetId(int number) => $"{number}-of-a-split";

    /// <summary>Returns a point that differs from all earlier ones, and expects it from now on.</summary>
    public Point Put(int number)
    {
        var point = Points.Create(GetId(number), Points.OnAxis(++versions));
        point.Metadata = ByteString.CopyFromUtf8($"version {versions}");
        Note(point.Id, point);
        return point;
    }

    /// <summary>Returns an id, and expects it to be absent from now on.</summary>
    public string Delete(int number)
    {
        Note(GetId(number), null);
        return GetId(number);
    }

    /// <summary>Describes the first thing that is wrong in the successors' stores; null if all is right.</summary>
    public async Task<string?> FindDifferenceAsync(IEnumerable<ListedShard> successors)
    {
        foreach (var shard in successors)
        {
            foreach (var (id, point) in points)
            {
                var stored = await worker.GetAsync(shard.Id, id);
                if (DescribeDifference(point, stored, Owns(shard, id)) is { } difference)
                {
                    return difference;
                }
            }
        }

        return null;
    }

    /// <summary>Describes what is wrong with a search by name; null if it sees each vector once.</summary>
    public async Task<string?> FindSearchFaultAsync(string collection)
    {
        var found = (await worker.SearchByNameAsync(collection, Points.Origin, MaxHits)).Ids;
        if (found.Distinct().Count() < found.Count)
        {
            return "a search by name sees a vector twice";
        }

        // Searches are approximate, and have missed changed vectors on real workers. Gets check those.
        return points.Keys.Except(changedIds).Except(found).Any() ? "a search by name misses a vector" : null;
    }

    /// <summary>Whether a heartbeat has the right number of vectors for each of the shards.</summary>
    public bool AreCounted(HeartbeatRequest heartbeat, IEnumerable<ListedShard> shards) => shards.All(shard =>
        heartbeat.ShardMetrics.FirstOrDefault(metrics => metrics.ShardId == shard.Id)?.VectorCount
        == points.Count(entry => entry.Value is not null && Owns(shard, entry.Key)));

    private static bool Owns(ListedShard shard, string id) => shard.Range!.Value.Contains(KeyHash.Of(id));

    private static string? DescribeDifference(Point? expected, Point? stored, bool isOwned)
    {
        if (stored is null)
        {
            return isOwned && expected is not null ? "a successor lacks a vector" : null;
        }

        if (!isOwned)
        {
            return "a successor has a vector outside its key range";
        }

        if (expected is null)
        {
            return "a successor has a deleted vector";
        }

        if (!stored.Vector.Equals(expected.Vector))
        {
            return "a successor has an old version of a vector";
        }

        return stored.Metadata == expected.Metadata ? null : "a successor lacks a vector's metadata";
    }

    private void Note(string id, Point? point)
    {
        if (points.ContainsKey(id))
        {
            changedIds.Add(id);
        }

        points[id] = point;
    }
}
