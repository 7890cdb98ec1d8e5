using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>What a shard should hold at one moment, and what its copies do hold.</summary>
internal sealed class ShardTruth(ShardGroups groups, ulong shardId)
{
    private readonly Dictionary<ulong, int> latestValues = groups.GetLatestValues(shardId);
    private readonly Dictionary<ulong, Dictionary<ulong, int>> valuesByWorkerId = [];

    /// <summary>Whether the shard should hold no vector.</summary>
    public bool IsEmpty => latestValues.Count == 0;

    /// <summary>Whether a vector should exist.</summary>
    public bool Exists(ulong key) => latestValues.ContainsKey(key);

    /// <summary>The keys of the vectors that a copy holds.</summary>
    public IEnumerable<ulong> GetKeys(ulong workerId) => GetValues(workerId).Keys;

    /// <summary>A copy's value for a key; null if it holds no such vector.</summary>
    public int? FindValue(ulong workerId, ulong key) => Find(GetValues(workerId), key);

    /// <summary>Whether a copy has a key's latest value or deletion.</summary>
    public bool IsRight(ulong workerId, ulong key) => FindValue(workerId, key) == Find(latestValues, key);

    /// <summary>Whether a copy is right about every key.</summary>
    public bool IsRight(ulong workerId) => !FindWrongKeys(workerId).Any();

    /// <summary>The keys for which a copy lacks the latest value or deletion.</summary>
    public IEnumerable<ulong> FindWrongKeys(ulong workerId) =>
        latestValues.Keys.Union(GetKeys(workerId)).Where(key => !IsRight(workerId, key));

    /// <summary>The keys whose latest value or deletion only one of a shard's copies has.</summary>
    public IEnumerable<ulong> FindKeysRightOnlyOn(ulong workerId, IEnumerable<ulong> replicaIds)
    {
        ulong[] otherIds = [.. replicaIds.Where(id => id != workerId)];
        return FindWrongKeys(otherIds[0]).Where(key => IsRight(workerId, key) && !otherIds.Any(id => IsRight(id, key)));
    }

    /// <summary>Names the latest write of a key, for a copy that lacks it.</summary>
    public Loss GetLoss(ulong workerId, ulong key) => new(shardId, workerId, key, Find(latestValues, key));

    /// <summary>Says what each copy holds of a key, and what the driver knows of that copy.</summary>
    public string Describe(ShardCopies shard, ulong key) => $"About id {key}, " + string.Join(
        ", ",
        shard.Copies.Select(copy => $"worker {copy.WorkerId} ({(copy.Proven ? "complete" : copy.Reason)}"
            + $"{(copy.Newcomer ? ", newcomer" : "")}{(copy.FullSnapshots ? ", full snapshots" : "")}) "
            + $"holds '{FindValue(copy.WorkerId, key)}' {(IsRight(copy.WorkerId, key) ? "rightly" : "wrongly")}"));

    private static int? Find(Dictionary<ulong, int> values, ulong key) =>
        values.TryGetValue(key, out var value) ? value : null;

    private Dictionary<ulong, int> GetValues(ulong workerId)
    {
        if (!valuesByWorkerId.TryGetValue(workerId, out var values))
        {
            values = valuesByWorkerId[workerId] = groups.GetValues(shardId, workerId);
        }

        return values;
    }
}
