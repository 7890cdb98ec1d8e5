namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Tracks which vectors each replica holds. A replica that needs compacted log entries gets a snapshot instead. If that
/// snapshot contains no vectors, the replica never gets the vectors from those entries. The replica still reports the
/// right index, and may become leader.
/// </summary>
internal sealed partial class ShardGroup
{
    // The worker's dragonboat settings SnapshotEntries and CompactionOverhead.
    private const int SnapshotEvery = 100;
    private const int CompactionOverhead = 50;

    private readonly List<VectorWrite> log = [];

    // The position of the newest entry of each key.
    private readonly Dictionary<ulong, int> positions = [];

    /// <summary>The number of entries in the log.</summary>
    public int Entries => log.Count;

    /// <summary>Whether data is lost: no member has a copy, or some log entry is missing on every member.</summary>
    public bool HasLostData
    {
        get
        {
            if (memberIds.Any(IsCaughtUpWithoutGaps))
            {
                return false;
            }

            if (!memberIds.Any(id => replicas.GetValueOrDefault(id) is { Complete: true }))
            {
                return true;
            }

            List<LogGap> lost = [new(0, log.Count)];
            foreach (var id in memberIds)
            {
                lost = [.. lost.SelectMany(gap => MissingOn(id).Select(gap.Intersect)).Where(gap => !gap.IsEmpty)];
                if (lost.Count == 0)
                {
                    return false;
                }
            }

            return lost.Exists(gap => !gap.IsEmpty);
        }
    }

    /// <summary>The number of vectors that a replica holds.</summary>
    public int VectorsOf(ulong id) => positions.Count == log.Count
        ? Math.Max(0, log.Count - MissingOn(id).Sum(gap => gap.Length))
        : Held([.. MissingOn(id)]).Count();

    /// <summary>Reads a vector from one replica, as a linearizable read does.</summary>
    /// <returns>
    /// Whether the replica has the vector; null if it cannot answer because it is not a member, hangs, or has no leader.
    /// </returns>
    public bool? TryRead(ulong id, ulong key) =>
        CanServe(id) ? positions.TryGetValue(key, out var position) && !MissingOn(id).Any(gap => gap.Contains(position)) : null;

    /// <summary>
    /// Writes a vector through one replica, which forwards the write to the leader and waits until the write is applied
    /// locally.
    /// </summary>
    public bool TryWrite(ulong id, ulong key) => CanServe(id) && TryWrite(new VectorWrite(key));

    /// <summary>Sets whether the snapshots that a replica sends contain vectors.</summary>
    public void SendsVectors(ulong id, bool sendsVectors) => ReplicaOf(id).SendsVectors = sendsVectors;

    /// <summary>
    /// Makes the leader's state machine hang, or resumes it. A hung leader stays leader but does no work.
    /// </summary>
    public void Hang(ulong id, bool hangs)
    {
        if (replicas.GetValueOrDefault(id) is { } replica && (!hangs || Leader == id))
        {
            replica.HungAt = hangs ? LastIndex : null;
        }
    }

    /// <summary>Whether a replica's state machine hangs.</summary>
    public bool IsHanging(ulong id) => replicas.GetValueOrDefault(id) is { HungAt: not null };

    /// <summary>The last index that a replica has applied; 0 while it catches up.</summary>
    public ulong IndexOf(ulong id) => replicas.GetValueOrDefault(id) is { Complete: true } replica ? replica.HungAt ?? LastIndex : 0;

    // Whether a stopped replica's complete copy is irreplaceable. The worker may come back with all its data, but a new
    // member would only get a snapshot without vectors.
    private bool IsIrreplaceableCopy(ulong id) => log.Count >= SnapshotEvery
        && replicas.GetValueOrDefault(id) is { Running: false, Complete: true, Gaps.IsEmpty: true }
        && !replicas[Leader].SendsVectors;

    /// <summary>The last index on a replica's disk; 0 for a new replica.</summary>
    public ulong IndexOnDisk(ulong id) => (ulong)AppliedBy(replicas.GetValueOrDefault(id));

    private bool IsCaughtUpWithoutGaps(ulong id) =>
        replicas.GetValueOrDefault(id) is { Complete: true, IsInSync: true, Gaps.IsEmpty: true };

    /// <summary>Whether a replica can serve writes and linearizable reads.</summary>
    public bool CanServe(ulong id) => CanCommit && Members.ContainsKey(id) && IsLive(id) && !IsHanging(id);

    private void Append(VectorWrite entry)
    {
        log.Add(entry with { Previous = positions.GetValueOrDefault(entry.Key, -1) });
        positions[entry.Key] = log.Count - 1;
        LastIndex++;
    }

    // Catches a replica up with the leader. A restarted member continues where it stopped, and a new member starts
    // empty.
    private void CatchUp(GroupReplica replica)
    {
        var leader = replicas[Leader];
        var snapshot = log.Count / SnapshotEvery * SnapshotEvery;
        if (replica == leader)
        {
            // The elected leader has the most entries, so no other member can supply the leader's missing entries.
            AddGapUpTo(replica, log.Count);
        }
        else if (replica.Applied < Math.Max(leader.LogStart, snapshot - CompactionOverhead))
        {
            if (leader.SendsVectors)
            {
                replica.Gaps = leader.Gaps;
            }
            else
            {
                AddGapUpTo(replica, snapshot);
            }

            replica.LogStart = snapshot;
        }

        replica.IsInSync = true;
    }

    private static void AddGapUpTo(GroupReplica replica, int to)
    {
        if (replica.Applied < to)
        {
            replica.Gaps = replica.Gaps.Add(new LogGap(replica.Applied, to));
        }
    }

    private IEnumerable<LogGap> MissingOn(ulong id)
    {
        var replica = replicas.GetValueOrDefault(id);
        return [.. replica?.Gaps ?? [], new LogGap(AppliedBy(replica), log.Count)];
    }

    private int AppliedBy(GroupReplica? replica) => replica is null ? 0 : replica.IsInSync ? log.Count : replica.Applied;
}
