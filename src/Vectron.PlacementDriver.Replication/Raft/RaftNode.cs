using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>One node of the cluster: its log, its peers, and its part in consensus. Proposals and reads build on it.</summary>
/// <remarks>
/// <para>Lifecycle: <see cref="Open"/> (locks the directory, restores the state; the listener with <see cref="PeerServer"/> must
/// be up before the next step) → <see cref="StartAsync"/> → serving → <see cref="LeadershipTransfer"/> once proposals have stopped
/// → <see cref="StopAsync"/> → <see cref="DisposeAsync"/> (flushes). When <see cref="Broken"/> completes, the process must end with
/// a non-zero code; ignore whatever this node reports after that.</para>
/// <para>Writing: read <see cref="LeadershipTerm"/> once, put the proposals' ids into the payload, and call
/// <see cref="ReplicateAsync"/> with that term. Trust only what the state reports for these ids in an entry of that term.
/// Keep one to four entries in flight.</para>
/// <para>Reading: <see cref="ProveLeadershipAsync"/> on the leader, the peers' ReadIndex on a follower, then
/// <see cref="WaitForApplyAsync"/>.</para>
/// </remarks>
internal sealed partial class RaftNode : IConsensus, IAsyncDisposable
{
    private readonly ReplicationOptions options;
    private readonly CancellationTokenSource lifetime = new();
    private readonly MemberList members;
    private readonly INodeLog log;
    private readonly AppendGate gate;
    private readonly SnapshotReceiver receiver;
    private readonly ElectionControl elections;
    private readonly RemovalCheck removalCheck;
    private readonly EntryWriter writer;
    private readonly LeadershipProof proof;
    private readonly Watchdog watchdog;
    private Task background = Task.CompletedTask;

    private RaftNode(
        ReplicationOptions options, IReplicatedState state, ILoggerFactory loggers, TimeProvider time,
        Func<CancellationToken, Task>? beforeFlush)
    {
        this.options = options;
        var logger = loggers.CreateLogger(ReplicationMetrics.MeterName);
        Directory = DataDirectory.Open(options.DataDirectory, options.ClusterNumber, options.NodeId);
        if (Directory.Neighbours.Length > 0)
        {
            StorageLog.NeighboursFound(logger, Directory.Path, Directory.Neighbours);
        }

        HistoryConflict? conflict;
        try
        {
            conflict = HistoryKeeper.Read(Directory);
            members = new MemberList(Directory, logger);
            Snapshots = new SnapshotStore(Directory.SnapshotPath, logger);
            new FreeSpace(Directory.Path).Require();
            StateMachine = new ReplicatedStateMachine(state, Snapshots, members, options.SnapshotInterval, time, logger);
            log = NodeLogs.Open(Directory, StateMachine, options, logger, beforeFlush, time);
            Directory.Mark(hasMembers: false);
        }
        catch (Exception e)
        {
            Directory.Dispose();
            throw DataDirectory.Explain(Directory.Path, e);
        }

        Local = new LocalPeer(options, Directory, members);
        Engine = new RaftEngine(
            options.Timings, log, Local, members,
            (engine, identity) => new PeerMember(identity, engine, Local, Snapshots, options.Timings, time, logger), logger);
        gate = new AppendGate(Engine, logger) { Conflict = conflict };
        receiver = new SnapshotReceiver(Engine, gate, Snapshots, options.LargestSnapshot, logger);
        elections = new ElectionControl(Engine);
        History = new HistoryKeeper(Directory, Snapshots, Engine, elections, gate, logger);
        PeerServer = new PeerServer(
            Engine, elections, Local, new CallGuard(Local, logger), gate, receiver, PeerHandlers, new UnknownCallers(Local, time, logger));
        Hello = new PeerHello(Local, options.Timings, time);
        FirstStart = new FirstStart(options, Local, members, Hello, time, logger);
        removalCheck = new RemovalCheck(Engine, Local, Hello, options.Timings, time);
        Membership = new MembershipChanges(Engine, Local, members, Hello, logger);
        proof = new LeadershipProof(Engine, options.NodeId, time);
        writer = new EntryWriter(Engine);
        LeadershipTransfer = new LeadershipTransfer(Engine, Local, elections, writer.Gate, logger);
        watchdog = new Watchdog(Engine, log, time, options.NodeId, logger);
    }

    /// <summary>The data directory.</summary>
    public DataDirectory Directory { get; }

    /// <summary>The snapshots.</summary>
    public SnapshotStore Snapshots { get; }

    /// <summary>Applies the log and writes snapshots.</summary>
    public ReplicatedStateMachine StateMachine { get; }

    /// <summary>Measures the writes to the log.</summary>
    public DiskWatch Disk => log.Disk;

    /// <summary>Protects this node's history from a leader with another one.</summary>
    public HistoryKeeper History { get; }

    /// <summary>How this node identifies itself to its peers.</summary>
    public LocalPeer Local { get; }

    /// <summary>Raft itself.</summary>
    public RaftEngine Engine { get; }

    /// <summary>The service to map on the raft address.</summary>
    public PeerServer PeerServer { get; }

    /// <summary>Handlers for the peers' reads and proposals; set them before <see cref="StartAsync"/>.</summary>
    public PeerHandlers PeerHandlers { get; } = new();

    /// <summary>Asks other nodes who they are.</summary>
    public PeerHello Hello { get; }

    /// <summary>Finds the members of a new cluster, and knows what this node waits for until then.</summary>
    public FirstStart FirstStart { get; }

    /// <summary>Changes the member list, on the leader.</summary>
    public MembershipChanges Membership { get; }

    /// <summary>Transfers leadership to another node.</summary>
    public LeadershipTransfer LeadershipTransfer { get; }

    /// <summary>Completes with the reason when the log or the state machine is broken; never otherwise.</summary>
    public Task<Exception> Broken => watchdog.Broken;

    /// <summary>Cancelled when the node stops.</summary>
    public CancellationToken Lifetime => lifetime.Token;

    /// <summary>Opens the data directory and restores the state. Nothing is served yet.</summary>
    /// <param name="options">
    /// Checked here as far as the directory is concerned; sizes other than one, three and five are refused.
    /// </param>
    /// <param name="state">The state that the log drives; must be empty.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clock for timeouts.</param>
    /// <param name="beforeFlush">Awaited before a follower flushes; null for nothing.</param>
    /// <exception cref="DataDirectoryException">The directory cannot be used; the message says why.</exception>
    /// <exception cref="ArgumentException">The initial members are not one, three or five, or lack this node.</exception>
    public static RaftNode Open(
        ReplicationOptions options, IReplicatedState state, ILoggerFactory loggers, TimeProvider time,
        Func<CancellationToken, Task>? beforeFlush = null)
    {
        options.RequireSupportedSize();
        return new RaftNode(options, state, loggers, time, beforeFlush);
    }

    /// <summary>
    /// Checks the log, applies the committed entries, and takes part in the cluster. On its first start together with other
    /// nodes, a node takes part only once it has seen them all; this method returns before that.
    /// </summary>
    /// <exception cref="DataDirectoryException">The log is damaged.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        FirstStart.WarnOfIgnoredMembers();
        if (options.InitialMembers.Length == 1 && members.Current.Version == MemberList.NoVersion)
        {
            // A single node has nobody to ask and forms the cluster by itself.
            _ = await members.SaveInitialAsync(new MemberConfiguration([Local.Identity]), cancellationToken);
        }

        Engine.LeadershipChanged += PublishMembersWhenDue;
        StateMachine.SnapshotFailed += LetAnotherLead;
        await Engine.StartAsync(cancellationToken);
        await History.StandAsideIfDueAsync();
        background = Task.WhenAll(
            watchdog.RunAsync(Lifetime),
            StopQuietlyAsync(FirstStart.RunAsync(Lifetime)),
            StopQuietlyAsync(removalCheck.RunAsync(Lifetime)));
    }

    /// <summary>
    /// Appends an entry, replicates it, and waits until its index is applied here. Cancelling the token only ends the wait;
    /// the entry may still be committed.
    /// </summary>
    /// <param name="payload">The entry's content; must not be empty.</param>
    /// <param name="term">The <see cref="LeadershipTerm"/> that the caller read before.</param>
    /// <param name="context">Comes back in <see cref="AppliedEntry.Context"/> on this node, usually with this very entry.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<ReplicationOutcome> ReplicateAsync(
        ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken) => Broken.IsCompleted
        ? Task.FromResult(ReplicationOutcome.NotLeader)
        : writer.ReplicateAsync(payload, term, context, cancellationToken);

    /// <summary>
    /// Returns the commit index, with proof that this node led when it was taken or later: a read that waits until this
    /// index is applied is linearizable. Null when this node does not lead. Concurrent callers should share one call that
    /// begins after the last of them arrived.
    /// </summary>
    /// <param name="witness">A member whose term is part of the proof; default for none.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken) =>
        proof.TakeCommitIndexAsync(witness, cancellationToken);

    /// <summary>Completes when the state contains the entry at an index.</summary>
    /// <exception cref="NodeBrokenException">It never will: the node is broken or stopped.</exception>
    public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken) => AppliedIndex >= index && !Broken.IsCompleted
        ? ValueTask.CompletedTask
        : WaitForApplyLaterAsync(index, cancellationToken);

    private async ValueTask WaitForApplyLaterAsync(long index, CancellationToken cancellationToken)
    {
        try
        {
            await log.WaitForApplyAsync(index, cancellationToken);
        }
        catch (Exception e) when (EntryWriter.IsBreakdown(e))
        {
            throw new NodeBrokenException(e);
        }
    }

    /// <summary>Records durably that this node's state differs from the majority's, and never leads again.</summary>
    public async Task QuarantineAsync(StateMismatch mismatch, CancellationToken cancellationToken)
    {
        try
        {
            Directory.Quarantine(mismatch);
        }
        finally
        {
            // Also when the disk refuses the record: the outcomes of this node's state go to the callers of all nodes while it leads.
            await elections.StandAsideAsync(cancellationToken);
        }
    }

    /// <summary>Leaves consensus; the peers' calls are no longer answered.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        Engine.LeadershipChanged -= PublishMembersWhenDue;
        await lifetime.CancelAsync();
        await Engine.StopAsync(cancellationToken);
        await background;
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await StopAsync(CancellationToken.None);
        await Engine.DisposeAsync();
        await log.DisposeAsync();
        await StateMachine.DisposeAsync();
        gate.Dispose();
        receiver.Dispose();
        elections.Dispose();
        Membership.Dispose();
        members.Dispose();
        Directory.Dispose();
        lifetime.Dispose();
    }

    private static async Task StopQuietlyAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (OperationCanceledException)
        {
            // The node stopped before the task was done.
        }
    }

    // A leader that cannot write snapshots will soon be unable to do anything, so another node should lead. A single node,
    // or one without an up-to-date follower, continues.
    private void LetAnotherLead() => _ = Task.Run(() => StopQuietlyAsync(LeadershipTransfer.TransferAsync(Lifetime)));

    private void PublishMembersWhenDue()
    {
        if (Engine.Leader is { IsRemote: false } && Membership.IsListDue)
        {
            _ = Task.Run(() => Membership.PublishListAsync(Lifetime));
        }
    }
}
