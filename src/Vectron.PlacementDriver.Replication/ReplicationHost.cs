using System.Collections.Immutable;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Replication.Upgrades;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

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
    private readonly StatusReporter statusReporter;
    private readonly AvailabilityGuard availability;
    private readonly ProposalQueue queue;
    private readonly ProposalBatcher batcher;
    private readonly SteadyHeartbeatHandler heartbeats;
    private readonly ReadBarrier barrier;
    private readonly ServingGate gate;
    private readonly FeatureLevelKeeper levelKeeper;
    private readonly NodeDescriber describer;
    private readonly MemberSurvey survey;
    private readonly CallerSurvey callerSurvey;
    private readonly MemberChangeRouter memberChanges;
    private readonly Quarantine quarantine;
    private readonly StateComparison comparison;
    private readonly WipedMemberMonitor wipedMemberMonitor;
    private readonly UnreachableLeaderMonitor unreachableLeader;
    private readonly LeaderMonitor leaderMonitor;
    private readonly ReplicationGauges gauges;
    private readonly Action<string>? addOperatorNotice;
    private readonly TimeProvider time;
    private readonly TimeSpan timeForOneElection;
    private readonly long lastIndexAtStart;
    private bool isDisposed;

    private ReplicationHost(
        ReplicationOptions options, ReplicatedPlacement placement, StateDigests digests, RaftNode node, ILoggerFactory loggerFactory,
        TimeProvider time)
    {
        this.placement = placement;
        this.node = node;
        this.time = time;
        addOperatorNotice = options.AddOperatorNotice;

        timeForOneElection = options.Timings.ElectionTimeoutMax * 2;
        lastIndexAtStart = node.LastIndex;

        // These parts watch the node's health.
        leaderMonitor = new LeaderMonitor(time);
        var logger = loggerFactory.CreateLogger<ReplicationHost>();
        quarantine = new Quarantine(node, placement, digests, options.NodeId, logger);
        comparison = new StateComparison(
            node, placement, digests, quarantine, options.NodeId, options.StateComparisonInterval, time, logger);
        unreachableLeader = new UnreachableLeaderMonitor(node, options.Timings, time, logger);
        statusReporter = new StatusReporter(node, placement, quarantine, unreachableLeader, options.NodeId);
        availability = new AvailabilityGuard(statusReporter, leaderMonitor, unreachableLeader, timeForOneElection);

        // These parts query and change the members.
        describer = new NodeDescriber(node, statusReporter, unreachableLeader, options, time, logger);
        survey = new MemberSurvey(node, describer, time);
        callerSurvey = new CallerSurvey(node, options);
        Members = new MemberAdministration(node, survey, options.InitialMembers, GetFeatureLevel);
        memberChanges = new MemberChangeRouter(node, Members, new MemberChangeRecorder(this, time, logger));
        wipedMemberMonitor = new WipedMemberMonitor(node, survey, Members, time, logger);

        node.Engine.LeadershipChanged += () => leaderMonitor.NotifyLeaderChanged(node.Leader is not null);
        placement.ClusterUidCallback = node.Directory.BindToCluster;
        node.SecondCluster.IsOwnClusterUnused = HasNeverGivenOutShardId;

        // These parts serve writes and reads.
        clock = new ClusterClock(time, () => placement.Current.ClockUnixMs);
        heartbeats = new SteadyHeartbeatHandler(node, () => placement.Current, clock, BufferedHeartbeats, time);
        var committer = new BatchCommitter(node, clock, () => placement.Current, BufferedHeartbeats)
        {
            Restarts = options.SkipsIdsAfterRestarts ? new RestartGuard(node, () => placement.Current) : null,
        };
        var readIndexHandler = new ReadIndexHandler(node);
        var forwarder = new ProposalForwarder(
            node, leaderMonitor, GetFeatureLevel, () => BufferedHeartbeats.Delay.GetRecentMs(clock.NowUnixMs));
        var router = new ProposalRouter(node, committer, forwarder, () => statusReporter.MessageForFailedCall);
        queue = new ProposalQueue(options.MaxQueue, time, command => ApplyCost.Of(command, placement.Current));
        batcher = new ProposalBatcher(
            queue, router, leaderMonitor, () => Math.Max(0, node.CommitIndex - node.AppliedIndex), time, logger);
        barrier = new ReadBarrier(node, placement, leaderMonitor, () => statusReporter.MessageForFailedCall, time);
        gate = new ServingGate(barrier, leaderMonitor, time);
        levelKeeper = new FeatureLevelKeeper(node, placement, survey, committer, options, time, logger);

        gauges = new ReplicationGauges(node, queue, options.DataDirectory);
        RegisterPeerHandlers(new ForwardedProposalHandler(committer, heartbeats), readIndexHandler);
    }

    /// <summary>The random id of this node's data directory, 32 lower-case hex digits.</summary>
    public string Incarnation => node.Local.Identity.Incarnation.ToString("N");

    /// <summary>
    /// Completes with the error if the log, the state machine or a loop fails. The process must then exit, because
    /// nothing that this host reports can be trusted.
    /// </summary>
    public Task<Exception> Failure => node.Failure;

    /// <inheritdoc/>
    public RaftNodeStatus Status => statusReporter.GetStatus();

    /// <inheritdoc/>
    public RaftRole Role => statusReporter.Role;

    /// <inheritdoc/>
    public PlacementSnapshot Current => placement.Current;

    /// <inheritdoc/>
    public long NowUnixMs => clock.NowUnixMs;

    /// <inheritdoc/>
    public HeartbeatBuffer BufferedHeartbeats { get; } = new();

    /// <summary>Changes the cluster's members, on the leader.</summary>
    internal MemberAdministration Members { get; }

    internal ReplicatedPlacement Placement => placement;

    internal UnreachableLeaderMonitor UnreachableLeader => unreachableLeader;

    internal PeerServer PeerServer => node.PeerServer;

    /// <summary>Locks the data directory and restores the state. Nothing is served yet.</summary>
    /// <exception cref="DataDirectoryException">The directory cannot be used; the message says why.</exception>
    public static ReplicationHost Open(ReplicationOptions options, ILoggerFactory loggerFactory, TimeProvider time)
    {
        var digests = new StateDigests();
        var placement = new ReplicatedPlacement(digests, options.MaxFeatureLevel);
        var node = RaftNode.Open(options, placement, loggerFactory, time);
        return new ReplicationHost(options, placement, digests, node, loggerFactory, time);
    }

    /// <summary>Joins the cluster. The listener for peers must already be running.</summary>
    /// <exception cref="DataDirectoryException">The log is damaged.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        ReplicationMetrics.PublishInitialValues();
        await node.StartAsync(cancellationToken);
        batcher.Start();
        node.Loops.Start(nameof(ProposalBatcher), batcher.MonitorAsync);
        node.Loops.Start(nameof(FeatureLevelKeeper), levelKeeper.RunAsync);
        node.Loops.Start(nameof(StateComparison), comparison.RunAsync);
        node.Loops.Start(nameof(WipedMemberMonitor), wipedMemberMonitor.RunAsync);
        node.Loops.Start(nameof(UnreachableLeaderMonitor), unreachableLeader.RunAsync);
        node.Loops.Start(nameof(LostFileMonitor), MonitorLostFilesAsync);
    }

    /// <summary>
    /// Tells the node that it is about to stop. From now on, the node does not restore a deleted data directory,
    /// because the operator may have deleted it on purpose.
    /// </summary>
    /// <param name="leaderWait">After this time, reads and writes that still wait for a leader fail.</param>
    public void BeginStop(TimeSpan leaderWait)
    {
        node.Directory.BeginStop();
        leaderMonitor.StopAfter(leaderWait);
    }

    /// <summary>Finishes the waiting writes, transfers leadership if possible, and stops taking part in the cluster.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => ShutdownSteps.RunAsync(
        () => batcher.StopAsync(cancellationToken),
        () => TransferLeadershipBeforeShutdownAsync(cancellationToken),
        () => node.StopAsync(cancellationToken));

    /// <inheritdoc/>
    public async Task<CommittedCommand> ProposeAsync(
        Command command, IdempotencyKey? key, string? by, DateTime deadline, CancellationToken cancellationToken)
    {
        availability.ThrowIfUnavailable();
        var state = placement.Current;
        if (!ServingGate.IsOpen(state) || command.CheckFeatureLevel(state) is not null)
        {
            // This node may only lag behind the founding or a raise.
            state = await gate.ReadAsync(deadline, cancellationToken);
        }

        if (command.CheckFeatureLevel(state) is { } rejection)
        {
            return new CommittedCommand(rejection, state);
        }

        using var span = ReplicationTracing.Source.StartActivity("propose");
        span?.SetTag("vectron.command", command.GetType().Name);
        var startTimestamp = time.GetTimestamp();
        var startTerm = node.Term;
        try
        {
            if (await heartbeats.TryAnswerAsync(command, key, deadline, cancellationToken) is { } heartbeatResult)
            {
                return heartbeatResult;
            }

            var proposal = new Proposal(Guid.CreateVersion7(), command, key) { By = by };
            using var pending = queue.Enqueue(proposal, span, deadline, cancellationToken);
            var applied = await pending.Completion;
            return new CommittedCommand(applied.Outcome, placement.Current);
        }
        catch (ReplicationException e) when (command is RecordHeartbeat && e.Kind == ReplicationFailure.Overloaded)
        {
            BufferedHeartbeats.RecordRefusal(clock.NowUnixMs);
            throw;
        }
        finally
        {
            // A wait for an election is left out, because a new leader restarts its timeouts anyway.
            if (command is RecordHeartbeat && node.Term == startTerm)
            {
                heartbeats.RecordDelay((long)time.GetElapsedTime(startTimestamp).TotalMilliseconds);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken)
    {
        availability.ThrowIfUnavailable();
        return ServingGate.IsOpen(placement.Current)
            ? barrier.ReadAsync(deadline, cancellationToken)
            : gate.ReadAsync(deadline, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<ImmutableArray<MemberReport>> DescribeMembersAsync(CancellationToken cancellationToken) =>
        survey.QueryAllAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<ListCallersResponse[]> AskCallersAsync(ListCallersRequest query, CancellationToken cancellationToken) =>
        callerSurvey.QueryAllAsync(query, cancellationToken);

    /// <inheritdoc/>
    public Task<MemberChangeResult> ChangeMembersAsync(ChangeMembersRequest request, CancellationToken cancellationToken) =>
        ServingGate.FindLevelProblem(placement.Current) is { } problem
            ? Task.FromResult(new MemberChangeResult(MemberChangeOutcome.NotLeader, problem))
            : memberChanges.ChangeAsync(request, cancellationToken);

    /// <inheritdoc/>
    public void Observe(Action<PlacementSnapshot, StateChanges?> observer) => placement.Observe(observer);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // The dependency injection container disposes the host twice, because it is registered as two service types.
        var wasDisposed = Interlocked.Exchange(ref isDisposed, true);
        if (wasDisposed)
        {
            return;
        }

        using (gauges)
        using (leaderMonitor)
        {
            await ShutdownSteps.RunAsync(() => batcher.DisposeAsync().AsTask(), () => node.DisposeAsync().AsTask());
        }
    }

    private int GetFeatureLevel() => placement.Current.FeatureLevel;

    private bool HasNeverGivenOutShardId()
    {
        // Until a restarted node has replayed its log, its state may only look empty.
        if (node.AppliedIndex < lastIndexAtStart)
        {
            return false;
        }

        return !LostShards.Of(placement.Current).HasHadShard;
    }

    private void RegisterPeerHandlers(ForwardedProposalHandler proposalHandler, ReadIndexHandler readIndexHandler)
    {
        var handlers = node.PeerHandlers;
        handlers.Propose = (request, context) =>
        {
            RefuseForwardedCallUnlessServing();
            return proposalHandler.HandleAsync(request, context.CancellationToken);
        };
        handlers.ChangeMembers = (request, cancellationToken) =>
        {
            RefuseForwardedCallUnlessServing();
            return memberChanges.HandleForwardedAsync(request, cancellationToken);
        };
        handlers.Describe = describer.DescribeThisNode;
        handlers.AskCallers = callerSurvey.Answer;
        handlers.CompareState = quarantine.HandleCompareStateAsync;
        handlers.ReadIndex = async (follower, context) =>
        {
            var commitIndex = await readIndexHandler.GetForFollowerAsync(follower, context.CancellationToken);
            return new ReadIndexResponse { CommitIndex = commitIndex };
        };
    }

    // With this status, the follower knows that nothing was appended, and may send the call again.
    private void RefuseForwardedCallUnlessServing()
    {
        if (!ServingGate.IsOpen(placement.Current))
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, "this node does not serve yet"));
        }
    }

    // A node that needs an operator, for example in quarantine, no longer takes part in the cluster. So its lost files
    // are not written again.
    private Task MonitorLostFilesAsync(CancellationToken stoppingToken)
    {
        var lostFileMonitor = node.Files;
        return lostFileMonitor.RunAsync(
            isTrusted: () => !statusReporter.NeedsOperator, addOperatorNotice, stoppingToken);
    }

    // Waits only long enough for one election. If the whole cluster is stopping, no node will take over.
    private async Task TransferLeadershipBeforeShutdownAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(timeForOneElection, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await node.LeadershipTransfer.TransferBeforeShutdownAsync(linked.Token);
    }
}
