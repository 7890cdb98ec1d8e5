using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Models DotNext's Raft in virtual time, including four pitfalls that our code must guard against.
/// (1) Writing entries at an index removes all existing entries after that index.
/// (2) The log's term can advance before leadership ends. The leader keeps accepting entries in the meantime.
/// (3) An entry's context object stays at its index, even if another entry overwrites that index.
/// (4) A wait for an index ends when that index is applied, or some time after leadership is lost.
/// The model also includes two guarantees of <see cref="INodeLog"/>: entries are flushed before they are acknowledged,
/// and an entry is refused if its term is lower than the previous entry's term.
/// </summary>
#pragma warning disable CA1001 // It holds no system resources and lives as long as the simulation.
internal sealed class SimulatedRaft(EventLoop loop, SimulatedProcess process, SimulatedDisk disk, SimulatedPeers peers) : IRaftEngine
{
    private static readonly CancellationToken CancelledToken = new(canceled: true);

    private readonly Dictionary<int, object?> contexts = [];
    private ReplicationPipeline pipeline = null!;
    private readonly List<(int Index, TaskCompletionSource Done)> applyWaiters = [];
    private CancellationTokenSource? leadership;
    private SimulatedElections elections = null!;
    private SimulatedLeader? leader;
    private int commitIndex = disk.CommitIndex;
    private bool isApplyScheduled;

    /// <summary>Raised when the leader changes or is lost.</summary>
    public event Action? LeadershipChanged;

    /// <summary>Raised to apply a committed entry.</summary>
    public event Action<AppliedEntry>? Applying;

    public CancellationToken LeadershipToken => leader is { HasCommittedInTerm: true } ? leadership!.Token : CancelledToken;

    public long LeadershipTerm { get; private set; }

    public long Term => disk.Term;

    public long LastIndex => disk.Log.Count;

    public long CommitIndex => commitIndex;

    public IReadOnlyCollection<IVotingMember> VotingMembers => peers.VotingMembers;

    public CancellationToken Lifetime => CancellationToken.None;

    // Another thread may run right after either of these two properties is read, so the value may already be stale.
    long IRaftEngine.LastIndex => ReturnAfterPreemption(LastIndex);

    long IRaftEngine.Term => ReturnAfterPreemption(Term);

    /// <summary>The index of the last applied entry.</summary>
    public int AppliedIndex { get; private set; }

    /// <summary>The known leader's id; 0 if there is none.</summary>
    public ulong LeaderId { get; private set; }

    public bool IsLeading => leader is not null;

    public SimulatedDisk Disk => disk;

    /// <summary>Starts elections and replication.</summary>
    public void Start(TimeProvider time)
    {
        pipeline = new ReplicationPipeline(this);
        peers.Connect(this, pipeline, time);
        elections = new SimulatedElections(loop, process, this, peers);
        ScheduleApply();
    }

    public SimulatedElections Elections => elections;

    public long GetTermAt(int index) => index == 0 ? 0 : disk.Log[index - 1].Term;

    public async ValueTask ReplicateAsync(BinaryLogEntry entry, CancellationToken cancellationToken)
    {
        await HangIfDeadAsync();
        if (leader is null)
        {
            throw new NotLeaderException();
        }

        if (entry.Term < GetTermAt(disk.Log.Count))
        {
            throw new StaleTermException(entry.Term, GetTermAt(disk.Log.Count));
        }

        var index = disk.Log.Count + 1;
        contexts[index] = entry.Context;
        disk.Write(index, [new SimulatedEntry(entry.Term, ByteString.CopyFrom(entry.Content.Span))]);
        if (pipeline.CanReachMajority(entry.Term))
        {
            pipeline.WakeReplicators();
        }
        else
        {
            leader.Wake();
        }

        await WaitForApplyAsync(index, cancellationToken);
    }

    public async ValueTask<bool> ReadEntriesAsync(long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        await HangIfDeadAsync();
        var read = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = loop.Schedule(loop.NextDuration(0, 0.2), process, "read", firstIndex, read.SetResult);
        await read.Task;
        request.Entries.Add(disk.Log.Take((int)lastIndex).Skip((int)firstIndex - 1).Select(entry => new LogEntry { Term = entry.Term, Data = entry.Data }));
        return true;
    }

    public async ValueTask CommitAsync(long index, CancellationToken cancellationToken)
    {
        await HangIfDeadAsync();
        if (disk.FlushedIndex < index)
        {
            await disk.FlushAsync(process, commitIndex);
        }

        Commit((int)index);
    }

    /// <summary>Completes when the index is applied. On a leader, fails some time after leadership is lost.</summary>
    public Task WaitForApplyAsync(int index, CancellationToken cancellationToken, bool asLeader = true)
    {
        if (AppliedIndex >= index)
        {
            return Task.CompletedTask;
        }

        var done = new TaskCompletionSource(asLeader, TaskCreationOptions.RunContinuationsAsynchronously);
        applyWaiters.Add((index, done));
        return done.Task.WaitAsync(cancellationToken);
    }

    public ValueTask<long[]> ReadTermsAsync(long firstIndex, long lastIndex, CancellationToken cancellationToken) =>
        new([.. Enumerable.Range((int)firstIndex, (int)(lastIndex - firstIndex + 1)).Select(GetTermAt)]);

    public async ValueTask<Result<ReplicationStatus>> ReceiveEntriesAsync(
        PeerCaller caller, AppendEntriesRequest request, AppendOverlap overlap)
    {
        await HangIfDeadAsync();
        if (request.Term < disk.Term)
        {
            return CreateResult(HeartbeatResult.Rejected);
        }

        BecomeFollower(caller.FromNodeId, request.Term);
        var prevIndex = (int)overlap.PrevIndex;
        if (prevIndex > disk.Log.Count || GetTermAt(prevIndex) != overlap.PrevTerm)
        {
            return CreateResult(HeartbeatResult.Rejected);
        }

        var entries = request.Entries.Skip(overlap.SkippedCount + Math.Max(0, commitIndex - prevIndex)).ToList();
        if (entries.Count > 0)
        {
            disk.Write(Math.Max(prevIndex, commitIndex) + 1, entries.Select(entry => new SimulatedEntry(entry.Term, entry.Data)));
        }

        Commit((int)Math.Min(request.CommitIndex, request.PrevIndex + request.Entries.Count));
        await disk.FlushAsync(process, commitIndex);
        return CreateResult(HeartbeatResult.ReplicatedWithLeaderTerm);
    }

    public ValueTask<Result<HeartbeatResult>> ReceiveSnapshotAsync(
        PeerCaller caller, SnapshotHeader header, ReceivedSnapshot snapshot) => throw new NotSupportedException();

    /// <summary>Steps down, for example after seeing a later term. Leadership ends after a short delay.</summary>
    public void StepDown(long term)
    {
        if (term > disk.Term)
        {
            (disk.Term, disk.VotedFor) = (term, 0);
        }

        if (leader is { } oldLeader && oldLeader.TryStop())
        {
            _ = loop.Schedule(loop.NextDuration(0, 5), process, "leadership ends", disk.Term, () => EndLeadership(oldLeader));
        }
        else if (leader is null && LeaderId != 0)
        {
            SetLeader(0);
        }
    }

    /// <summary>Makes this node the leader in the current term.</summary>
    public void BecomeLeader()
    {
        leadership = new CancellationTokenSource();
        leader = new SimulatedLeader(loop, process, this, peers);
        LeadershipTerm = disk.Term;
        SetLeader(process.NodeId);
        disk.Write(disk.Log.Count + 1, [new SimulatedEntry(disk.Term, ByteString.Empty)]);
        leader.Start();
    }

    public void Commit(int index)
    {
        if (index > commitIndex)
        {
            commitIndex = index;
            ScheduleApply();
        }
    }

    private long ReturnAfterPreemption(long value)
    {
        loop.MaybePreempt(process);
        return value;
    }

    // Blocks a dead process forever, so that it cannot touch the disk that the restarted process now uses.
    private Task HangIfDeadAsync() => process.IsAlive ? Task.CompletedTask : new TaskCompletionSource().Task;

    private Result<ReplicationStatus> CreateResult(HeartbeatResult result) => new()
    {
        Term = disk.Term,
        Value = new ReplicationStatus { Result = result, LastIndex = disk.Log.Count },
    };

    private void BecomeFollower(ulong leaderId, long term)
    {
        if (term > disk.Term)
        {
            (disk.Term, disk.VotedFor) = (term, 0);
        }

        if (leader is { } oldLeader)
        {
            _ = oldLeader.TryStop();
            EndLeadership(oldLeader);
        }

        elections.OnLeaderContact();
        SetLeader(leaderId);
    }

    private void EndLeadership(SimulatedLeader oldLeader)
    {
        if (leader != oldLeader)
        {
            return;
        }

        leader = null;
        leadership!.Cancel();
        SetLeader(0);
        foreach (var (index, done) in applyWaiters.Where(waiter => waiter.Done.Task.AsyncState is true).ToList())
        {
            _ = loop.Schedule(loop.NextDuration(0, 60), process, "fail apply wait", index, () =>
                _ = done.TrySetException(new NotLeaderException(new OperationCanceledException())));
        }
    }

    private void SetLeader(ulong leaderId)
    {
        if (LeaderId != leaderId)
        {
            LeaderId = leaderId;
            LeadershipChanged?.Invoke();
        }
    }

    private void ScheduleApply()
    {
        if (!isApplyScheduled && AppliedIndex < commitIndex)
        {
            isApplyScheduled = true;
            _ = loop.Schedule(loop.NextDuration(0, 2), process, "apply", commitIndex, Apply);
        }
    }

    private void Apply()
    {
        isApplyScheduled = false;
        while (AppliedIndex < commitIndex && AppliedIndex < disk.Log.Count)
        {
            var entry = disk.Log[AppliedIndex++];
            _ = contexts.Remove(AppliedIndex, out var context);
            Applying?.Invoke(new AppliedEntry(AppliedIndex, entry.Term, new(entry.Data.Memory), context));
        }

        foreach (var (_, done) in applyWaiters.Where(waiter => waiter.Index <= AppliedIndex))
        {
            _ = done.TrySetResult();
        }

        _ = applyWaiters.RemoveAll(waiter => waiter.Index <= AppliedIndex);
        ScheduleApply();
    }
}
