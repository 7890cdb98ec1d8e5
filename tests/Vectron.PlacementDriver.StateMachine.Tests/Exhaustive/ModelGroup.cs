using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>The true state of the shard's Raft group. It behaves as the groups of real workers were seen to.</summary>
/// <remarks>
/// Writes, elections and membership changes each take a log entry, but workers report only the index of the last write.
/// The log is compacted at every 100th entry, down to its last 50. A member that lacks older entries gets a snapshot.
/// A full snapshot carries its sender's reported index. The receiver loads the vectors only if that index is above its
/// own, and otherwise skips them without an error.
/// </remarks>
internal sealed record ModelGroup
{
    public const ulong ShardId = 1;

    private const ulong EntriesBetweenSnapshots = 100;
    private const ulong EntriesKept = 50;

    public required bool HasFullSnapshots { get; init; }

    /// <summary>Whether workers with full snapshots forget their index when they restart.</summary>
    public bool ForgetsIndex { get; init; }

    /// <summary>Whether the leader hands over to the member that the driver prefers.</summary>
    public bool TransfersLead { get; init; }

    /// <summary>All workers, including those that are not members.</summary>
    public ImmutableArray<ModelWorker> Workers { get; init; }

    public ImmutableSortedSet<ulong> Members { get; private set; } = [];

    /// <summary>The node ids that the group has removed, and never takes back.</summary>
    public ImmutableSortedSet<ulong> RemovedNodeIds { get; private set; } = [];

    /// <summary>The leader; 0 while the group has no majority.</summary>
    public ulong LeaderId { get; private set; }

    public ulong LastIndex { get; private set; }

    public ulong ConfigChangeId { get; private set; }

    /// <summary>The log indexes of each batch of writes.</summary>
    public ImmutableArray<WriteBatch> Writes { get; private set; } = [];

    /// <summary>How many single writes some copies have lost.</summary>
    public int LostWriteCount { get; private set; }

    /// <summary>The bits of those writes that are updates. The others are inserts.</summary>
    public uint Updates { get; private set; }

    private ImmutableDictionary<ulong, ulong> MemberNodeIds { get; set; } = ImmutableDictionary<ulong, ulong>.Empty;

    private ulong SnapshotIndex => GetLastSnapshotUpTo(LastIndex);

    public ModelGroup Copy() => this with { Workers = [.. Workers.Select(worker => worker with { })] };

    /// <summary>Returns the worker with this id, or null if its disk is lost.</summary>
    public ModelWorker? Find(ulong id) => Workers.FirstOrDefault(worker => worker.Id == id && !worker.HasLostDisk);

    /// <summary>The node id of a member, or else that of the replica on the worker's disk.</summary>
    public ulong GetNodeId(ulong id) => MemberNodeIds.GetValueOrDefault(id, Find(id)?.OwnNodeId ?? id);

    /// <summary>Whether a worker holds all vectors, or can still get the missing ones from the group.</summary>
    public bool IsComplete(ulong id) => Find(id) is { HasGap: false } worker && !FindBatchesToSkip(worker).Any();

    /// <summary>Whether a worker holds all vectors now.</summary>
    public bool HoldsAllVectors(ulong id) =>
        Find(id) is { HasGap: false } worker && !FindMissedBatches(worker, upToIndex: LastIndex).Any();

    /// <summary>Whether a worker has received at least one write.</summary>
    public bool HoldsVectors(ulong id) => !Writes.IsEmpty && Find(id)?.LogIndex >= Writes[0].FirstIndex;

    /// <summary>Founds the group. Each initial member takes one log entry.</summary>
    public void Bootstrap(ImmutableArray<ulong> members)
    {
        Members = [.. members];
        LastIndex = (ulong)members.Length;
        ConfigChangeId = LastIndex;
    }

    /// <summary>
    /// Starts a worker's replica. One that forgets its index replays the log since its last snapshot, so it has an
    /// index only if a write follows that snapshot. One without full snapshots is taken to report 0 in any case.
    /// </summary>
    public void StartReplica(ModelWorker worker)
    {
        worker.RunsShard = true;
        if (ForgetsIndex)
        {
            worker.LogStart = Math.Max(worker.LogStart, GetLastSnapshotUpTo(worker.LogIndex));
        }

        var lastWriteIndex = Writes.LastOrDefault(batch => batch.LastIndex <= worker.LogIndex).LastIndex;
        worker.ReportedIndex = HasFullSnapshots && lastWriteIndex > worker.LogStart ? lastWriteIndex : 0;
    }

    /// <summary>Writes vectors, unless the group has no leader.</summary>
    public void Write(ulong count)
    {
        if (LeaderId != 0)
        {
            Writes = Writes.Add(new WriteBatch(LastIndex + 1, LastIndex + count));
            Append(count);
        }
    }

    /// <summary>Lets some copies lose one of the past writes.</summary>
    public void LoseWrite(bool isUpdate, IEnumerable<ulong> workerIds)
    {
        var write = 1u << LostWriteCount++;
        Updates |= isUpdate ? write : 0;
        foreach (var id in workerIds)
        {
            Find(id)!.LostWrites |= write;
        }
    }

    /// <summary>The bit of each write that some copies have lost.</summary>
    public IEnumerable<uint> ListLostWrites() => Enumerable.Range(0, LostWriteCount).Select(index => 1u << index);

    /// <summary>Hands the leadership to a member, if that member can take it.</summary>
    public void TransferLead(ulong id)
    {
        if (LeaderId != 0 && id != LeaderId && Members.Contains(id) && CanBeElected(id))
        {
            LeaderId = id;
            Append(1);
        }
    }

    /// <summary>Holds elections, if the group has a majority. The next possible member wins the last one.</summary>
    public void HoldElections(ulong count)
    {
        if (LeaderId != 0)
        {
            var candidates = Members.Where(CanBeElected).ToArray();
            LeaderId = candidates.FirstOrDefault(id => id > LeaderId, defaultValue: candidates[0]);
            Append(count);
        }
    }

    /// <summary>Elects a leader if one is needed and possible. The leader then brings all running members up to date.</summary>
    public void Replicate()
    {
        if (Members.Count(IsRunning) <= Members.Count / 2)
        {
            LeaderId = 0;
            return;
        }

        if (!IsRunning(LeaderId))
        {
            LeaderId = Members.Where(IsRunning).MaxBy(id => Find(id)!.LogIndex);
            LastIndex++;
        }

        foreach (var worker in Workers)
        {
            if (worker.LogIndex < LastIndex && TakesPart(worker))
            {
                CatchUp(worker);
            }
        }
    }

    /// <summary>
    /// Does what the leader does with its list: it adds missing members and then removes extra ones. A leader that is
    /// not in the list only hands over the leadership.
    /// </summary>
    public void Reconcile(ImmutableArray<ulong> replicas)
    {
        if (!replicas.Contains(LeaderId))
        {
            HandOverLeadership(replicas);
            return;
        }

        if (Members.SetEquals(replicas))
        {
            return;
        }

        // A removed node id cannot be added, and the leader tries again with its next list.
        foreach (var id in replicas.Except(Members).Where(id => !RemovedNodeIds.Contains(GetNodeId(id))))
        {
            // It matters who sends the snapshot if leaders can forget their index, so an event may come first.
            ChangeMembers(Members.Add(id), catchesUp: !ForgetsIndex);
        }

        foreach (var id in Members.Except(replicas))
        {
            ChangeMembers(Members.Remove(id), catchesUp: true);
        }
    }

    public RecordHeartbeat CreateHeartbeat(ModelWorker worker)
    {
        var heartbeat = TestCluster.Heartbeat(worker.Id);
        if (!worker.RunsShard)
        {
            return heartbeat;
        }

        var isLeader = worker.Id == LeaderId;
        return heartbeat with
        {
            RunningShards = [ShardId],
            Leaders = [new ShardLeaderReport(ShardId, TakesPart(worker) ? GetNodeId(LeaderId) : 0)],
            Memberships = isLeader ? [new(ShardId, ConfigChangeId, [.. Members.Select(GetNodeId)])] : [],
            Nodes = worker.OwnNodeId is { } nodeId ? [new ShardNodeReport(ShardId, nodeId)] : null,
            Progress = [new ShardProgressReport(ShardId, worker.IsOpening ? 0 : worker.ReportedIndex, worker.Epoch)],
        };
    }

    // Snapshots are taken at the indexes 101, 201 and so on.
    private static ulong GetLastSnapshotUpTo(ulong index) =>
        index <= EntriesBetweenSnapshots ? 0 : index - ((index - 1) % EntriesBetweenSnapshots);

    private bool IsRunning(ulong id) => Find(id) is { IsActive: true };

    private bool TakesPart(ModelWorker worker) => worker.IsActive && Members.Contains(worker.Id);

    private bool CanBeElected(ulong id) => IsRunning(id) && Find(id)!.LogIndex == LastIndex;

    private void HandOverLeadership(ImmutableArray<ulong> replicas)
    {
        var successorId = replicas.FirstOrDefault(id => Members.Contains(id) && IsRunning(id));
        if (successorId != 0)
        {
            LeaderId = successorId;
            Append(1);
        }
    }

    private void ChangeMembers(ImmutableSortedSet<ulong> newMembers, bool catchesUp)
    {
        // An earlier change may have cost the group its majority.
        if (LeaderId != 0)
        {
            RemovedNodeIds = RemovedNodeIds.Union(Members.Except(newMembers).Select(GetNodeId));
            MemberNodeIds = newMembers.ToImmutableDictionary(id => id, GetNodeId);
            Members = newMembers;
            ConfigChangeId = LastIndex + 1;
            Append(1, catchesUp);
        }
    }

    // Running members receive the entries one by one, so they never need a snapshot.
    private void Append(ulong count, bool catchesUp = true)
    {
        foreach (var worker in Workers.Where(worker => TakesPart(worker) && worker.LogIndex == LastIndex))
        {
            ReceiveEntries(worker, LastIndex + count);
        }

        LastIndex += count;
        if (catchesUp)
        {
            Replicate();
        }
    }

    private void CatchUp(ModelWorker worker)
    {
        if (ForgetsIndex && NeedsSnapshot(worker))
        {
            ReceiveFullSnapshot(worker, Find(LeaderId)!);
            return;
        }

        // A snapshot repeats the damage of its sender.
        if (LacksCompactedEntries(worker))
        {
            worker.LostWrites = Find(LeaderId)!.LostWrites;
        }

        MarkSkipped(worker, FindBatchesToSkip(worker));
        ReceiveEntries(worker, LastIndex);
    }

    private bool LacksCompactedEntries(ModelWorker worker) => worker.LogIndex + EntriesKept < SnapshotIndex;

    private bool NeedsSnapshot(ModelWorker worker) => worker.Id != LeaderId
        && (LacksCompactedEntries(worker) || worker.LogIndex < Find(LeaderId)?.LogStart);

    private void ReceiveFullSnapshot(ModelWorker worker, ModelWorker sender)
    {
        // The driver knows that a new member needs a snapshot. No heartbeat shows that another member got one.
        var isNewMember = worker.LogIndex == 0;
        var isUnsuspected = !isNewMember && (worker.IsGapHidden || !worker.HasGap);
        var loadsVectors = sender.ReportedIndex > worker.ReportedIndex;
        var missedBatches = FindMissedBatches(worker, upToIndex: LastIndex).ToArray();
        if (loadsVectors)
        {
            worker.ReportedIndex = sender.ReportedIndex;
            worker.SkippedBatches = sender.SkippedBatches;
            worker.IsGapHidden = sender.HasGap && (sender.IsGapHidden || isUnsuspected);
        }
        else if (missedBatches.Length > 0)
        {
            worker.IsGapHidden = isUnsuspected;
            MarkSkipped(worker, missedBatches);
        }

        worker.LogStart = LastIndex;
        worker.LogIndex = LastIndex;
    }

    // A replica reports the index of the last write even if it got only an empty snapshot.
    private void ReceiveEntries(ModelWorker worker, ulong lastIndex)
    {
        if (Writes is [.., var lastBatch] && lastBatch.LastIndex > worker.LogIndex)
        {
            worker.ReportedIndex = lastBatch.LastIndex;
        }

        worker.LogIndex = lastIndex;
    }

    // A snapshot without vectors replaces the writes up to its index, so a worker that needs one never gets them.
    private IEnumerable<WriteBatch> FindBatchesToSkip(ModelWorker worker)
    {
        var needsEmptySnapshot = !HasFullSnapshots && LacksCompactedEntries(worker);
        return needsEmptySnapshot ? FindMissedBatches(worker, upToIndex: SnapshotIndex) : [];
    }

    // The batches of which the worker lacks a write at or below the given index.
    private IEnumerable<WriteBatch> FindMissedBatches(ModelWorker worker, ulong upToIndex) =>
        Writes.Where(batch => batch.LastIndex > worker.LogIndex && batch.FirstIndex <= upToIndex);

    // Bit N of SkippedBatches stands for Writes[N].
    private void MarkSkipped(ModelWorker worker, IEnumerable<WriteBatch> batches)
    {
        foreach (var batch in batches)
        {
            worker.SkippedBatches |= 1u << Writes.IndexOf(batch);
        }
    }

    internal readonly record struct WriteBatch(ulong FirstIndex, ulong LastIndex);
}
