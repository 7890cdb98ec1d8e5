using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// A Raft node. It owns the log, the connections to peers and the consensus engine. Proposals and reads are built on
/// top of this class.
/// </summary>
/// <remarks>
/// <para>
/// To start, call <see cref="Open"/>, start the listener for <see cref="PeerServer"/>, and call
/// <see cref="StartAsync"/>. To stop, finish all proposals, run <see cref="LeadershipTransfer"/>, and call
/// <see cref="StopAsync"/> and then <see cref="DisposeAsync"/>. Disposing flushes the log.
/// </para>
/// <para>
/// To write, call <see cref="ReplicateAsync"/>. To read, get a read index from <see cref="ProveLeadershipAsync"/> or,
/// on a follower, from the leader. Then call <see cref="WaitForApplyAsync"/>.
/// </para>
/// </remarks>
internal sealed partial class RaftNode : IConsensus, IAsyncDisposable
{
    private readonly ReplicationOptions options;
    private readonly CancellationTokenSource lifetime = new();
    private readonly MemberListStore savedMemberList;
    private readonly INodeLog log;
    private readonly AppendGate appendGate;
    private readonly SnapshotReceiver snapshotReceiver;
    private readonly ElectionControl elections;
    private readonly EarlyElection earlyElection;
    private readonly FirstElection firstElection;
    private readonly RemovalCheck removalCheck;
    private readonly CopiedDirectoryDetector copyDetector;
    private readonly MovedMemberFinder movedMemberFinder;
    private readonly EntryWriter writer;
    private readonly LeadershipProof proof;
    private readonly Watchdog watchdog;

    private RaftNode(
        ReplicationOptions options, IReplicatedState state, ILoggerFactory loggerFactory, TimeProvider time,
        Func<CancellationToken, Task>? beforeFlush)
    {
        this.options = options;
        var logger = loggerFactory.CreateLogger(ReplicationMetrics.MeterName);
        Directory = DataDirectory.Open(
            options.DataDirectory, options.ClusterNumber, options.NodeId, options.AllowsUnlockedDirectory);
        LogUnusedSiblings(logger);

        HistoryConflict? conflict;
        try
        {
            conflict = LogHistoryGuard.ReadRecordedConflict(Directory);
            savedMemberList = new MemberListStore(Directory, logger);
            Snapshots = new SnapshotStore(Directory.SnapshotPath, logger);
            new FreeSpaceGuard(Directory.Path).ThrowIfDiskFull();
            StateMachine = new ReplicatedStateMachine(
                state, Snapshots, savedMemberList, options.SnapshotInterval, time, logger);
            log = NodeLogFactory.Open(Directory, StateMachine, options, logger, beforeFlush, time);
            RecordLogInMarker();
        }
        catch (Exception e)
        {
            Directory.Dispose();
            throw DataDirectory.WrapDiskError(Directory.Path, e);
        }

        Local = new LocalPeer(options, Directory, savedMemberList, new ChecksumGuard(logger));
        PeerMember CreateMember(RaftEngine engine, PeerIdentity identity) =>
            new(identity, engine, Local, Snapshots, options.Timings, time, logger);
        Engine = new RaftEngine(options.Timings, log, Local, savedMemberList, CreateMember, logger);

        appendGate = new AppendGate(Engine, logger) { Conflict = conflict };
        snapshotReceiver = new SnapshotReceiver(
            Engine, appendGate, Local.Checksums, Snapshots, options.MaxSnapshotBytes, logger);
        elections = new ElectionControl(Engine);
        earlyElection = new EarlyElection(Engine, elections, appendGate, options, time, logger);
        firstElection = new FirstElection(this, elections, time, logger);
        History = new LogHistoryGuard(Directory, Snapshots, Engine, elections, appendGate, time, logger);
        SecondCluster = new SecondClusterDetector(Local, time);
        PeerServer = new PeerServer(
            Engine, elections, Local, new CallGuard(Local, SecondCluster, logger), appendGate, snapshotReceiver,
            PeerHandlers, new UnknownCallerReporter(Local, time, logger), earlyElection);

        HelloClient = new PeerHelloClient(Local, options.Timings, time);
        FirstStart = new FirstStart(options, Local, savedMemberList, HelloClient, time, logger);
        removalCheck = new RemovalCheck(Engine, Local, HelloClient, options.Timings, time);
        copyDetector = new CopiedDirectoryDetector(this, options, logger);
        movedMemberFinder = new MovedMemberFinder(this, copyDetector, options, time, logger);
        Membership = new MembershipChanges(Engine, Local, savedMemberList, HelloClient, logger);

        proof = new LeadershipProof(Engine, options.NodeId, time);
        writer = new EntryWriter(Engine);
        LeadershipTransfer = new LeadershipTransfer(Engine, Local, elections, writer.Gate, logger);

        Files = new LostFileMonitor(Directory, log, savedMemberList, time, logger);
        watchdog = new Watchdog(Engine, log, time, options.NodeId, logger);
        Loops = new NodeLoops(logger, watchdog.Report, lifetime.Token);
    }

    /// <summary>The data directory.</summary>
    public DataDirectory Directory { get; }

    /// <summary>Writes the data directory's files again if they are deleted.</summary>
    public LostFileMonitor Files { get; }

    /// <summary>Notices that this node has founded a cluster beside the one that it belongs to.</summary>
    public SecondClusterDetector SecondCluster { get; }

    /// <summary>The snapshots.</summary>
    public SnapshotStore Snapshots { get; }

    /// <summary>Applies the log and writes snapshots.</summary>
    public ReplicatedStateMachine StateMachine { get; }

    /// <summary>Measures the writes to the log.</summary>
    public DiskMonitor Disk => log.Disk;

    /// <summary>Protects this node's committed entries from a leader whose log conflicts with them.</summary>
    public LogHistoryGuard History { get; }

    /// <summary>This node's identity, as its peers see it.</summary>
    public LocalPeer Local { get; }

    /// <summary>The DotNext Raft engine.</summary>
    public RaftEngine Engine { get; }

    /// <summary>The gRPC service to host at the Raft address.</summary>
    public PeerServer PeerServer { get; }

    /// <summary>Handlers for the peers' reads and proposals; set them before <see cref="StartAsync"/>.</summary>
    public PeerHandlers PeerHandlers { get; } = new();

    /// <summary>Asks other nodes for their identity.</summary>
    public PeerHelloClient HelloClient { get; }

    /// <summary>Builds the member list of a new cluster.</summary>
    public FirstStart FirstStart { get; }

    /// <summary>Changes the member list when this node is the leader.</summary>
    public MembershipChanges Membership { get; }

    /// <summary>Transfers leadership to another node.</summary>
    public LeadershipTransfer LeadershipTransfer { get; }

    /// <summary>Completes with the error if the log, the state machine or a loop fails; otherwise never.</summary>
    /// <remarks>After a failure, ignore all further results and exit with a non-zero code.</remarks>
    public Task<Exception> Failure => watchdog.Failure;

    /// <summary>The background loops, which end when the node stops.</summary>
    public NodeLoops Loops { get; }

    /// <summary>Cancelled when the node stops.</summary>
    public CancellationToken Lifetime => lifetime.Token;

    /// <summary>Opens the data directory and restores the state. Nothing is served yet.</summary>
    /// <param name="options">The node's options. The cluster must have one, three or five initial members.</param>
    /// <param name="state">The state to apply the log to; must be empty.</param>
    /// <param name="loggerFactory">Where to log.</param>
    /// <param name="time">The clock for timeouts.</param>
    /// <param name="beforeFlush">Lets tests delay a follower's flush; null outside tests.</param>
    /// <exception cref="DataDirectoryException">The directory cannot be used; the message says why.</exception>
    /// <exception cref="ArgumentException">There are not one, three or five initial members, or this node is not one of them.</exception>
    public static RaftNode Open(
        ReplicationOptions options, IReplicatedState state, ILoggerFactory loggerFactory, TimeProvider time,
        Func<CancellationToken, Task>? beforeFlush = null)
    {
        options.ValidateInitialMembers();
        return new RaftNode(options, state, loggerFactory, time, beforeFlush);
    }

    private void LogUnusedSiblings(ILogger logger)
    {
        if (Directory.UnusedSiblingNames.Length > 0)
        {
            StorageLog.NeighboursFound(logger, Directory.Path, Directory.UnusedSiblingNames);
        }
    }

    // Records in the marker file that the log exists. Passing false leaves its record of the member list unchanged.
    private void RecordLogInMarker() => Directory.UpdateMarker(hasMembers: false);

    /// <summary>
    /// Verifies the log, applies the committed entries and joins the cluster. On the first start of a cluster, the node
    /// joins only after all initial members have answered. This method does not wait for that.
    /// </summary>
    /// <remarks>
    /// On a copy of a running node's data directory, this method starts nothing and returns normally. Otherwise the
    /// copy and the original would vote as the same member.
    /// </remarks>
    /// <exception cref="DataDirectoryException">The log is damaged.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var isCopy = await copyDetector.DetectAsync(cancellationToken);
        if (isCopy)
        {
            return;
        }

        FirstStart.WarnIfInitialMembersIgnored();
        if (options.InitialMembers.Length == 1 && savedMemberList.Current.Version == MemberListStore.NoVersion)
        {
            // A single node forms the cluster by itself.
            _ = await savedMemberList.SaveInitialAsync(new MemberConfiguration([Local.Identity]), cancellationToken);
        }

        // A leader that cannot write snapshots will soon run out of disk space, so try to transfer leadership. If there
        // is no up-to-date follower, this node stays the leader.
        StateMachine.SnapshotFailed += TransferLeadershipInBackground;
        await Engine.StartAsync(cancellationToken);

        // Subscribe only after the engine has started. During the start of a single-node cluster, DotNext announces the
        // node as the leader before the node accepts writes.
        Engine.LeadershipChanged += PublishMembersIfNeeded;
        PublishMembersIfNeeded();
        await History.StepDownOnConflictAsync();
        StartLoops();
    }

    private void TransferLeadershipInBackground() => _ = Task.Run(() => LeadershipTransfer.TransferAsync(Lifetime));

    /// <summary>On the leader, writes the member list to the log if it is new or a member has moved.</summary>
    public void PublishMembersIfNeeded()
    {
        if (Engine.Leader is { IsRemote: false } && Membership.NeedsPublishing)
        {
            _ = Task.Run(() => Membership.PublishListAsync(Lifetime));
        }
    }

    private void StartLoops()
    {
        Loops.Start(nameof(Watchdog), watchdog.RunAsync);
        Loops.Start(nameof(FirstStart), async stoppingToken =>
        {
            await FirstStart.RunAsync(stoppingToken);
            await firstElection.RunAsync(stoppingToken);
        });
        Loops.Start(nameof(EarlyElection), earlyElection.RunAsync);
        Loops.Start(nameof(MovedMemberFinder), movedMemberFinder.RunAsync);
        Loops.Start(nameof(RemovalCheck), removalCheck.RunAsync);
    }

    /// <summary>
    /// Appends an entry, replicates it, and waits until this node has applied the log up to the entry's index.
    /// Cancelling the token only ends the wait; the entry may still be committed.
    /// </summary>
    /// <remarks>
    /// A newer leader may put another entry at that index. So put the proposal ids into the payload, and trust a
    /// command's outcome only if the applied entry has the proposal id and term that you sent. The caller must also
    /// limit the entries in flight: <c>ProposalBatcher</c> allows four.
    /// </remarks>
    /// <param name="payload">The entry's content. An empty entry is not passed to the state.</param>
    /// <param name="term">The <see cref="LeadershipTerm"/> that the caller read, once, before this call.</param>
    /// <param name="context">
    /// Passed back in <see cref="AppliedEntry.Context"/> when this node applies whichever entry ends up at that index.
    /// </param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<ReplicationOutcome> ReplicateAsync(
        ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken)
    {
        if (Failure.IsCompleted)
        {
            return Task.FromResult(ReplicationOutcome.NotLeader);
        }

        return writer.ReplicateAsync(payload, term, context, cancellationToken);
    }

    /// <summary>
    /// Returns the commit index after proving leadership, or null if this node is not the leader. A read that waits
    /// until this index is applied is linearizable. Concurrent reads should share one call that starts after they have
    /// all arrived.
    /// </summary>
    /// <param name="witness">
    /// A member that has just reported its term and need not be asked for it. Pass <c>default</c> if there is none.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken) =>
        proof.GetReadIndexAsync(witness, cancellationToken);

    /// <summary>Completes when the entry at an index has been applied to the state.</summary>
    /// <exception cref="NodeFailedException">The node has failed or stopped, so the entry will never be applied.</exception>
    public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken)
    {
        if (AppliedIndex >= index && !Failure.IsCompleted)
        {
            return ValueTask.CompletedTask;
        }

        return WaitForApplySlowAsync(index, cancellationToken);
    }

    private async ValueTask WaitForApplySlowAsync(long index, CancellationToken cancellationToken)
    {
        try
        {
            await log.WaitForApplyAsync(index, cancellationToken);
        }
        catch (Exception e) when (EntryWriter.IsLogFailure(e))
        {
            throw new NodeFailedException(e);
        }
    }

    /// <summary>Records on disk that this node's state differs from the majority's, and steps down permanently.</summary>
    public async Task QuarantineAsync(StateMismatch mismatch, CancellationToken cancellationToken)
    {
        try
        {
            Directory.Quarantine(mismatch);
        }
        finally
        {
            // Step down even if the write failed. If this node stayed the leader, clients would get wrong outcomes,
            // whichever node they called.
            await elections.StepDownPermanentlyAsync(cancellationToken);
        }
    }

    /// <summary>Stops Raft. Calls from peers are refused from now on.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        Directory.BeginStop();
        Engine.LeadershipChanged -= PublishMembersIfNeeded;
        await ShutdownSteps.RunAsync(lifetime.CancelAsync, () => Engine.StopAsync(cancellationToken), Loops.JoinAsync);
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        try
        {
            await ShutdownSteps.RunAsync(
                () => StopAsync(CancellationToken.None),
                () => Engine.DisposeAsync().AsTask(),
                () => log.DisposeAsync().AsTask(),
                () => StateMachine.DisposeAsync().AsTask());
        }
        finally
        {
            appendGate.Dispose();
            snapshotReceiver.Dispose();
            elections.Dispose();
            Membership.Dispose();
            savedMemberList.Dispose();
            Directory.Dispose();
            lifetime.Dispose();
            await watchdog.CheckClosedLogAsync();
        }
    }
}
