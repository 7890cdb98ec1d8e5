using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// Assembles this node's Raft member and its write and read paths for the server. Open the host before the listeners
/// start, and start it once they are up. Stop the host before the listeners shut down, so that it can transfer
/// leadership.
/// </summary>
public sealed class ReplicationHost : IReplicationHost, IAsyncDisposable
{
    private readonly ReplicatedPlacement placement;
    private readonly ClusterClock clock;
    private readonly RaftNode node;
    private readonly StatusReporter status;
    private readonly ProposalQueue queue;
    private readonly ProposalBatcher batcher;
    private readonly SteadyHeartbeats heartbeats;
    private readonly ReadBarrier barrier;
    private readonly MemberSurvey survey;
    private readonly Quarantine quarantine;
    private readonly StateComparison comparison;
    private readonly WipedMemberMonitor wipedMembers;
    private Task wipedMemberLoop = Task.CompletedTask;
    private readonly LeaderMonitor leaders;
    private readonly ReplicationGauges gauges;
    private readonly TimeProvider time;
    private readonly TimeSpan transferTimeout;
    private readonly TimeSpan maxElectionTime;
    private Task comparisonLoop = Task.CompletedTask;
    private bool disposed;

    private ReplicationHost(
        ReplicationOptions options, ReplicatedPlacement placement, StateDigests digests, RaftNode node, ILoggerFactory loggers,
        TimeProvider time)
    {
        this.placement = placement;
        this.time = time;

        // Allow time for one election, but no more: when the whole cluster is stopping, there is no successor.
        transferTimeout = options.Timings.ElectionTimeoutMax * 2;
        maxElectionTime = transferTimeout > ProposalBatcher.LeaderWait ? transferTimeout : ProposalBatcher.LeaderWait;
        leaders = new LeaderMonitor(time);
        this.node = node;
        var logger = loggers.CreateLogger<ReplicationHost>();
        quarantine = new Quarantine(node, placement, digests, options.NodeId, logger);
        comparison = new StateComparison(
            node, placement, digests, quarantine, options.NodeId, options.StateComparisonInterval, time, logger);
        status = new StatusReporter(node, quarantine, options.NodeId);
        survey = new MemberSurvey(node, status, options, time);
        Members = new MemberAdministration(node, survey, options.InitialMembers, FeatureLevel);
        wipedMembers = new WipedMemberMonitor(node, survey, Members, time, logger);
        node.Engine.LeadershipChanged += () => leaders.Signal(node.Leader is not null);
        placement.Identified = node.Directory.LearnClusterUid;

        clock = new ClusterClock(time, () => placement.Current.ClockUnixMs);
        heartbeats = new SteadyHeartbeats(node, () => placement.Current, clock, Beats, time);
        var commit = new LeaderCommit(node, clock, FeatureLevel, heartbeats);
        var readIndex = new ReadIndex(node);
        var route = new ProposalRoute(node, commit, new ProposalForwarder(node, leaders, FeatureLevel), () => status.UnavailableReason);
        queue = new ProposalQueue(options.MaxQueue, time);
        batcher = new ProposalBatcher(queue, route, leaders, time, logger);
        barrier = new ReadBarrier(node, placement, leaders, () => status.UnavailableReason, time);

        gauges = new ReplicationGauges(node, queue, options.DataDirectory);

        var proposals = new PeerProposals(commit);
        node.PeerHandlers.Propose = (request, context) => proposals.HandleAsync(request, context.CancellationToken);
        node.PeerHandlers.Describe = survey.Describe;
        node.PeerHandlers.CompareState = quarantine.HandleAsync;
        node.PeerHandlers.ReadIndex = async (witness, context) => new ReadIndexResponse
        {
            CommitIndex = await readIndex.ForPeerAsync(witness, context.CancellationToken),
        };
    }

    /// <summary>The random id of this node's data directory, 32 lower-case hex digits.</summary>
    public string Incarnation => node.Local.Identity.Incarnation.ToString("N");

    /// <summary>
    /// Completes with the error if the log or the state machine fails. The process must then exit, because nothing that
    /// this host reports can be trusted.
    /// </summary>
    public Task<Exception> Broken => node.Broken;

    /// <inheritdoc/>
    public RaftNodeStatus Status => status.Describe();

    /// <inheritdoc/>
    public RaftRole Role => status.Role;

    /// <inheritdoc/>
    public PlacementSnapshot Current => placement.Current;

    /// <inheritdoc/>
    public long NowUnixMs => clock.NowUnixMs;

    /// <inheritdoc/>
    public HeartbeatBuffer Beats { get; } = new();

    /// <summary>Changes the cluster's members, on the leader.</summary>
    public MemberAdministration Members { get; }

    internal ReplicatedPlacement Placement => placement;

    internal PeerServer PeerServer => node.PeerServer;

    /// <summary>Locks the data directory and restores the state. Nothing is served yet.</summary>
    /// <exception cref="DataDirectoryException">The directory cannot be used; the message says why.</exception>
    public static ReplicationHost Open(ReplicationOptions options, ILoggerFactory loggers, TimeProvider time)
    {
        var digests = new StateDigests();
        var placement = new ReplicatedPlacement(digests, options.MaxFeatureLevel);
        var node = RaftNode.Open(options, placement, loggers, time);
        return new ReplicationHost(options, placement, digests, node, loggers, time);
    }

    /// <summary>Joins the cluster. The listener for peers must be up.</summary>
    /// <exception cref="DataDirectoryException">The log is damaged.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        ReplicationMetrics.Announce();
        await node.StartAsync(cancellationToken);
        batcher.Start();
        comparisonLoop = comparison.RunAsync(node.Lifetime);
        wipedMemberLoop = wipedMembers.RunAsync(node.Lifetime);
    }

    /// <summary>Finishes the waiting writes, transfers leadership if possible, and stops taking part in the cluster.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await batcher.StopAsync(cancellationToken);
        using var timeout = new CancellationTokenSource(transferTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await node.LeadershipTransfer.RunAsync(linked.Token);
        await node.StopAsync(cancellationToken);
        await comparisonLoop;
        await wipedMemberLoop;
    }

    /// <inheritdoc/>
    public async Task<CommittedCommand> ProposeAsync(
        Command command, IdempotencyKey? key, DateTime deadline, CancellationToken cancellationToken)
    {
        ThrowIfUnavailable();
        if (placement.Current is { } state && command.FindLevelObstacle(state) is { } obstacle)
        {
            return new CommittedCommand(obstacle, state);
        }

        using var span = ReplicationTracing.Source.StartActivity("propose");
        span?.SetTag("vectron.command", command.GetType().Name);
        if (await heartbeats.TryAnswerAsync(command, key) is { } answered)
        {
            return answered;
        }

        using var pending = queue.Enqueue(new Proposal(Guid.CreateVersion7(), command, key), span, deadline, cancellationToken);
        var applied = await pending.Completion;
        return new CommittedCommand(applied.Outcome, placement.Current);
    }

    /// <inheritdoc/>
    public ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken)
    {
        ThrowIfUnavailable();
        return barrier.ReadAsync(deadline, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<ImmutableArray<MemberReport>> DescribeMembersAsync(CancellationToken cancellationToken) =>
        survey.AskAllAsync(cancellationToken);

    /// <inheritdoc/>
    public void Observe(Action<PlacementSnapshot, StateChanges?> observer) => placement.Observe(observer);

    /// <inheritdoc/>
    public void ObserveProposals(Action<Command> observer) => heartbeats.Observer += observer;

    /// <summary>Transfers leadership from this node to another and waits until that node is the leader.</summary>
    /// <returns>False when this node is not the leader, or no other node has every entry.</returns>
    public Task<bool> TransferLeadershipAsync(CancellationToken cancellationToken) => node.LeadershipTransfer.TransferAsync(cancellationToken);

    /// <summary>The node that could take over from this leader now; 0 when there is none, or this node is not the leader.</summary>
    public Task<ulong> FindSuccessorAsync(CancellationToken cancellationToken) => node.LeadershipTransfer.FindSuccessorIdAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // The host is registered under two types, so it is disposed twice.
        if (Interlocked.Exchange(ref disposed, true))
        {
            return;
        }

        await batcher.DisposeAsync();
        await node.DisposeAsync();
        leaders.Dispose();
        gauges.Dispose();
    }

    private int FeatureLevel() => placement.Current.FeatureLevel;

    // Fail fast if waiting cannot help, because a starting worker has only 5 s to try all nodes. Wait only for an
    // election that is in progress.
    private void ThrowIfUnavailable()
    {
        if (status.BlockedReason is { Length: > 0 } reason)
        {
            throw new ReplicationException(ReplicationFailure.Unavailable, reason);
        }

        if (status.NotStartedReason is { Length: > 0 } obstacle)
        {
            throw new ReplicationException(ReplicationFailure.Unavailable, obstacle);
        }

        if (leaders.IsLeaderlessFor(maxElectionTime))
        {
            throw new ReplicationException(ReplicationFailure.Unavailable, status.UnavailableReason);
        }
    }
}
