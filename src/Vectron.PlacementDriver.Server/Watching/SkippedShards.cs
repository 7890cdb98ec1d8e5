using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>Counts the shards that a snapshot leaves out.</summary>
internal sealed class SkippedShards
{
    private readonly Dictionary<ulong, int> countsByLeader = [];
    private readonly Dictionary<string, int> countsByCollection = new(StringComparer.Ordinal);

    /// <summary>Counts the shards that are to be skipped, and returns the others.</summary>
    public List<Shard> Skip(IEnumerable<Shard> shards, Func<Shard, bool> shouldSkip)
    {
        var kept = new List<Shard>();
        foreach (var shard in shards)
        {
            if (!shouldSkip(shard))
            {
                kept.Add(shard);
                continue;
            }

            countsByLeader[shard.LeaderId] = CountLedBy(shard.LeaderId) + 1;
            countsByCollection[shard.Collection] = CountOf(shard.Collection) + 1;
        }

        return kept;
    }

    /// <summary>How many of the skipped shards a worker leads.</summary>
    public int CountLedBy(ulong workerId) => countsByLeader.GetValueOrDefault(workerId);

    /// <summary>How many of the skipped shards belong to a collection.</summary>
    public int CountOf(string collection) => countsByCollection.GetValueOrDefault(collection);
}
