using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// A simulated node, from its start until it is killed. Every layer above Raft is production code, assembled as in
/// <see cref="ReplicationHost"/>. To simulate thread switches, the node sometimes lets another event run just before it
/// reads the Raft state.
/// </summary>
#pragma warning disable CA1001 // An instance holds no system resources and lives as long as the simulation.
internal sealed class SimulatedNode : IConsensus
{
    private const int QueueCapacity = 64;

    private readonly EventLoop loop;
    private readonly EntryWriter writer;
    private readonly LeadershipProof proof;
    private readonly SimulatedPeers peers;
    private readonly LeaderMonitor leaderMonitor = new();
    private readonly ProposalBatcher batcher;
    private readonly ReadBarrier barrier;
    private readonly CancellationTokenSource lifetime = new();

    public SimulatedNode(EventLoop loop, SimulatedNetwork network, SimulatedDisk disk, ulong nodeId, IReadOnlyList<ulong> members)
    {
        this.loop = loop;
        Process = new SimulatedProcess(nodeId);
        Time = new SimulatedTimeProvider(loop, Process);
        peers = new SimulatedPeers(network, Process, members, () => disk.Term);
        Raft = new SimulatedRaft(loop, Process, disk, peers);
        writer = new EntryWriter(Raft);
        proof = new LeadershipProof(Raft, nodeId, Time);
        Gate = new AppendGate(Raft, NullLogger.Instance);
        var clock = new ClusterClock(Time, () => Placement.Current.ClockUnixMs);
        var heartbeats = new HeartbeatBuffer();
        var committer = new BatchCommitter(this, clock, () => Placement.Current, heartbeats);
        Proposals = new ForwardedProposalHandler(committer, new SteadyHeartbeatHandler(this, () => Placement.Current, clock, heartbeats, Time));
        ReadIndex = new ReadIndexHandler(this);
        Queue = new ProposalQueue(QueueCapacity, Time);
        var forwarder = new ProposalForwarder(this, leaderMonitor, () => Placement.Current.FeatureLevel, () => 0);
        var router = new ProposalRouter(this, committer, forwarder, () => "no leader");
        batcher = new ProposalBatcher(Queue, router, leaderMonitor, () => 0, Time, NullLogger.Instance);
        barrier = new ReadBarrier(this, Placement, leaderMonitor, () => "no leader", Time);
        Raft.LeadershipChanged += () => leaderMonitor.NotifyLeaderChanged();
        Raft.Applying += Apply;
    }

    /// <summary>Raised after the node has applied an entry.</summary>
    public event Action<SimulatedNode, AppliedEntry>? Applied;

    public SimulatedProcess Process { get; }

    public SimulatedTimeProvider Time { get; }

    public SimulatedRaft Raft { get; }

    public ReplicatedPlacement Placement { get; } = new();

    public ProposalQueue Queue { get; }

    public AppendGate Gate { get; }

    public ForwardedProposalHandler Proposals { get; }

    public ReadIndexHandler ReadIndex { get; }

    public bool IsLeader => !MaybePreemptAndGetRaft().LeadershipToken.IsCancellationRequested;

    public bool HasOneMember => MaybePreemptAndGetRaft().VotingMembers.Count == 1;

    public long LeadershipTerm => MaybePreemptAndGetRaft().LeadershipTerm;

    public long Term => MaybePreemptAndGetRaft().Term;

    public IPeerCalls? LeaderClient => MaybePreemptAndGetRaft().LeaderId is var node && node == Process.NodeId ? null : peers.Clients.GetValueOrDefault(node);

    public CancellationToken Lifetime => lifetime.Token;

    public void Start()
    {
        Raft.Start(Time);
        batcher.Start();
    }

    /// <summary>Stops gracefully: finishes the queued proposals, and refuses any that remain at the timeout.</summary>
    public async Task StopAsync(TimeSpan timeout)
    {
        using var timeoutSource = new CancellationTokenSource(timeout, Time);
        await batcher.StopAsync(timeoutSource.Token);
    }

    /// <summary>Kills the process. Its pending responses are lost.</summary>
    public void Kill()
    {
        Process.Kill();
        Raft.Disk.DiscardUnflushedEntries();
        lifetime.Cancel();
        _ = batcher.DisposeAsync().AsTask();
    }

    public Task<StateMachine.State.PlacementSnapshot> ReadAsync(CancellationToken cancellationToken) =>
        barrier.ReadAsync(DateTime.MaxValue, cancellationToken).AsTask();

    public Task<ReplicationOutcome> ReplicateAsync(ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken)
    {
        _ = MaybePreemptAndGetRaft();
        return writer.ReplicateAsync(payload, term, context, cancellationToken);
    }

    public ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken)
    {
        _ = MaybePreemptAndGetRaft();
        return proof.GetReadIndexAsync(witness, cancellationToken);
    }

    public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken) =>
        new(Raft.WaitForApplyAsync((int)index, cancellationToken, asLeader: false));

    private SimulatedRaft MaybePreemptAndGetRaft()
    {
        loop.MaybePreempt(Process);
        return Raft;
    }

    private void Apply(AppliedEntry entry)
    {
        if (entry.Payload.Length > 0)
        {
            Placement.Apply(entry);
        }

        Applied?.Invoke(this, entry);
    }
}
