namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Judges copies by the latest value or deletion of each key. Scenarios write no vectors, so the position of a write
/// serves as its value.
/// </summary>
internal sealed partial class ShardGroup
{
    /// <summary>The value of each key that a copy without any gap holds.</summary>
    public Dictionary<ulong, int> GetLatestValues() => GetValuesExcluding(missing: []);

    /// <summary>The value of each key that a replica holds.</summary>
    public Dictionary<ulong, int> GetValues(ulong nodeId) => GetValuesExcluding(GetGapsAndUnappliedWrites(nodeId));

    /// <summary>The value of each key in a copy that has missed all writes before a position.</summary>
    public Dictionary<ulong, int> GetValuesSince(int position) => GetValuesExcluding([new WriteRange(0, position)]);

    /// <summary>Whether a replica got its store from another one that lacked a key's latest write.</summary>
    public bool HasInheritedLoss(ulong nodeId, ulong key) =>
        replicas.TryGetValue(nodeId, out var replica)
        && IsInAnyRange([.. replica.InheritedGaps], GetLatestPosition(key));

    private Dictionary<ulong, int> GetValuesExcluding(WriteRange[] missing)
    {
        var values = new Dictionary<ulong, int>();
        foreach (var key in latestPositionByKey.Keys)
        {
            if (FindValue(key, missing) is { } value)
            {
                values[key] = value;
            }
        }

        return values;
    }

    // Returns the position of the key's newest write outside the missing ranges; null if that is a deletion, or if
    // there is none.
    private int? FindValue(ulong key, WriteRange[] missing)
    {
        var position = GetLatestPosition(key);
        while (position != VectorWrite.NoPosition && IsInAnyRange(missing, position))
        {
            position = writes[position].PreviousPosition;
        }

        return position == VectorWrite.NoPosition || writes[position].IsDeletion ? null : position;
    }

    private bool HasLatestValue(ulong key, WriteRange[] missing) => FindValue(key, missing) == FindValue(key, []);

    private IEnumerable<ulong> GetKeysIn(IEnumerable<WriteRange> ranges) =>
        ranges.SelectMany(range => Enumerable.Range(range.From, range.Length)).Select(position => writes[position].Key);

    // A copy that follows the log lacks nothing once later writes have replaced all those that it missed.
    private void ForgetHarmlessGaps(GroupReplica replica)
    {
        if (replica.Gaps.IsEmpty)
        {
            return;
        }

        WriteRange[] gaps = [.. replica.Gaps];
        if (GetKeysIn(gaps).All(key => HasLatestValue(key, gaps)))
        {
            replica.Gaps = [];
        }
    }
}
