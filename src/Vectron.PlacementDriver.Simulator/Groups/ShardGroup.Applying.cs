namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Models how replicas apply what the log has brought them. A slow follower has a <em>backlog</em>: it votes and
/// confirms as usual, but its index and its count lag. A worker that cannot split skips the commands with which a split
/// copies vectors, and still reports their index.
/// </summary>
internal sealed partial class ShardGroup
{
    // A real leader takes no write for this long after it has tried to hand over.
    private static readonly TimeSpan TransferTime = TimeSpan.FromSeconds(0.5);

    private DateTimeOffset writesHeldUntil;

    /// <summary>Whether any replica has skipped copied vectors.</summary>
    public bool WereCopiesSkipped { get; private set; }

    // The writes that were copied from origins. They all come before the first write of a client.
    private int CopiedWriteCount => writes.Count - DirectWriteCount;

    /// <summary>What a replica really holds.</summary>
    public CopyState GetCopy(ulong nodeId)
    {
        if (!replicas.TryGetValue(nodeId, out var replica))
        {
            return default;
        }

        var lacksCopiedVectors = writes.Count - GetBacklog(replica) < CopiedWriteCount;
        return new(replica.HasFirstCopy, IsLive(nodeId), replica.Gaps.Sum(gap => gap.Length), lacksCopiedVectors);
    }

    /// <summary>Sets how many writes a second a replica applies as a follower; 0 for any number.</summary>
    public void SetApplyRate(ulong nodeId, int writesPerSecond)
    {
        var replica = GetOrAddReplica(nodeId);
        var backlog = GetBacklog(replica);
        replica.ApplyRate = writesPerSecond;
        replica.BusyUntil = clock;
        AddBacklog(replica, backlog);
    }

    /// <summary>Sets whether a replica skips the commands of a split.</summary>
    public void SetSkipsCopies(ulong nodeId, bool skipsCopies) => GetOrAddReplica(nodeId).SkipsCopies = skipsCopies;

    /// <summary>Holds the writes, as a transfer of leadership does until it times out.</summary>
    public void RecordFailedTransfer() => writesHeldUntil = clock + TransferTime;

    private int GetBacklog(GroupReplica replica)
    {
        if (replica.ApplyRate == 0 || !replica.FollowsLog || replica.BusyUntil <= clock)
        {
            return 0;
        }

        return Math.Min(writes.Count, (int)((replica.BusyUntil - clock).TotalSeconds * replica.ApplyRate));
    }

    private void AddBacklog(GroupReplica replica, int writeCount)
    {
        if (replica.ApplyRate > 0)
        {
            var start = replica.BusyUntil > clock ? replica.BusyUntil : clock;
            replica.BusyUntil = start + (TimeSpan.FromSeconds(writeCount) / replica.ApplyRate);
        }
    }

    // The leader sets the pace, because its callers wait for it.
    private void SendLastWriteToFollowers()
    {
        foreach (var (nodeId, replica) in replicas)
        {
            if (nodeId != Leader && replica.FollowsLog && Members.ContainsKey(nodeId))
            {
                ApplyFromLog(replica, from: writes.Count - 1);
            }
        }
    }

    private void ApplyFromLog(GroupReplica replica, int from)
    {
        AddBacklog(replica, writes.Count - from);
        if (replica.SkipsCopies && from < CopiedWriteCount)
        {
            replica.Gaps = replica.Gaps.Add(new WriteRange(from, CopiedWriteCount));
            WereCopiesSkipped = true;
        }
    }
}
