using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Storage;
using Disposable = DotNext.Disposable;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// DotNext's view of one member. Every failed call throws a <see cref="MemberUnavailableException"/>, unless the
/// caller's own token was cancelled. Any other exception would crash or hang the node.
/// </summary>
/// <remarks>
/// A leader sends entries in two ways: in DotNext's replication <em>rounds</em>, which call this class, and through our
/// own <see cref="ReplicationPipeline"/>, which runs alongside them. Both can commit entries. A round's
/// response is <em>partial</em> if the member is still behind afterwards. In a <em>large</em> cluster, of more than
/// three members, DotNext would then commit entries that no majority has; see <see cref="PartialResponses"/>.
/// </remarks>
internal sealed partial class PeerMember : Disposable, IRaftClusterMember, IVotingMember
{
    private readonly RaftEngine engine;

    // The next three fields are null for the member that represents this node.
    private readonly AppendSender? appendSender;
    private readonly SnapshotSender? snapshotSender;
    private readonly RequestCoalescer<long?>? termRequests;

    private readonly LogRetention retention;
    private readonly PeerStatus status;
    private readonly CancellationTokenSource lifetime = new();

    // Every call through CallMemberAsync is linked to this source. CancelPendingRequestsAsync cancels and replaces it.
    private CancellationTokenSource pendingRequestsCancellation = new();

    // Holds the index at which the next round starts. DotNext moves it after each round, and State corrects it.
    private IRaftClusterMember.ReplicationState replicationState;
    private volatile bool isRemoved;
    private long failedCallCount;
    private long differingStateCount;

    /// <summary>Creates a member of the cluster. The member that represents this node has no channel.</summary>
    public PeerMember(
        PeerIdentity identity, RaftEngine engine, LocalPeer local, SnapshotStore snapshots, RaftTimings timings,
        TimeProvider time, ILogger logger)
    {
        this.engine = engine;
        retention = snapshots.Retention;
        Identity = identity;
        EndPoint = new DnsEndPoint(identity.Address.Host, identity.Address.Port);
        status = new PeerStatus(identity, logger);
        if (identity.MemberId != local.Identity.MemberId)
        {
            Channel = new PeerChannel(identity, local, timings, time);
            appendSender = new AppendSender(identity, Channel, engine.TracedEntries, engine.GetNextSequenceNumber);
            Replicator = new FollowerReplicator(appendSender, engine, time, logger);
            appendSender.RequestCompleted += engine.Pipeline.AdvanceCommitIndex;
            appendSender.RequestCompleted += Replicator.Wake;
            snapshotSender = new SnapshotSender(identity, Channel, appendSender, snapshots, timings, logger);
            termRequests = new RequestCoalescer<long?>(SendTermRequestAsync);
            retention.Add(GetRetainedIndex);
        }
    }

    /// <inheritdoc />
    public event Action<ClusterMemberStatusChangedEventArgs>? MemberStatusChanged
    {
        add { }
        remove { }
    }

    /// <summary>The member's identity.</summary>
    public PeerIdentity Identity { get; }

    /// <summary>The connections to the member; null for this node itself.</summary>
    public PeerChannel? Channel { get; }

    /// <inheritdoc />
    public FollowerReplicator? Replicator { get; }

    /// <summary>Whether the last call to this member was answered; always true for this node itself.</summary>
    public bool IsResponding => Status is ClusterMemberStatus.Available;

    /// <inheritdoc />
    public ClusterMemberId Id => Identity.MemberId;

    /// <inheritdoc />
    public EndPoint EndPoint { get; }

    /// <inheritdoc />
    public bool IsRemote => Channel is not null;

    /// <inheritdoc />
    public bool IsLeader => ReferenceEquals(engine.Leader, this);

    /// <inheritdoc />
    public ClusterMemberStatus Status => IsRemote ? status.Current : ClusterMemberStatus.Available;

    /// <summary>
    /// Asks the member for its current term, or returns null if it does not answer. Concurrent callers share one
    /// request, so a member that hangs has only one pending request at a time.
    /// </summary>
    public Task<long?> RequestTermAsync()
    {
        if (termRequests is null)
        {
            return Task.FromResult<long?>(engine.AuditTrail.Term); // The member is this node itself.
        }

        return termRequests.JoinAsync(CancellationToken.None);
    }

    /// <summary>Records that a committed member list has dropped this member, or given it another address.</summary>
    public void MarkAsRemoved() => isRemoved = true;

    /// <summary>The number of calls to this member that have failed.</summary>
    public long FailedCallCount => Interlocked.Read(ref failedCallCount);

    /// <summary>How often this node has found that the member's state differs from the majority's.</summary>
    public long DifferingStateCount => Interlocked.Read(ref differingStateCount);

    /// <summary>Raises <see cref="DifferingStateCount"/>.</summary>
    public void CountDifferingState() => Interlocked.Increment(ref differingStateCount);

    /// <summary>
    /// The time at which this node sent the latest append request that the member has answered. See
    /// <see cref="AppendSender.LastConfirmedSendTimestamp"/>.
    /// </summary>
    /// <value><c>long.MaxValue</c> for this node itself, which is always up to date.</value>
    public long LastConfirmedSendTimestamp => appendSender?.LastConfirmedSendTimestamp ?? long.MaxValue;

    /// <summary>The highest index up to which the member is known to have this leader's log on disk.</summary>
    /// <value><c>long.MaxValue</c> for this node itself, which is always up to date.</value>
    public long MatchIndex => appendSender?.MatchIndex ?? long.MaxValue;

    ulong IVotingMember.NodeId => Identity.NodeId;

    // DotNext reads from this property where its next round starts, so the getter first corrects that index.
    ref IRaftClusterMember.ReplicationState IRaftClusterMember.State
    {
        get
        {
            var term = engine.LeadershipTerm;
            StartFirstRoundEarlier(term);
            SkipDeliveredEntriesInLargeCluster(term);
            SkipEntriesOfInstalledSnapshot();
            return ref replicationState;
        }
    }

    // If a new leader's first entry is 101, DotNext starts the first round at 102. No member has 101 yet, so every
    // member would refuse that round. Our start index goes back to the uncommitted entries.
    private void StartFirstRoundEarlier(long term)
    {
        var (dotNextStartIndex, startIndex) = engine.FirstRound;
        var isAtDefaultStart = replicationState.NextIndex == dotNextStartIndex;
        if (appendSender is null || !isAtDefaultStart)
        {
            return;
        }

        // Once the member has acknowledged entry 101, the first round is over, and 102 is the right start.
        if (!appendSender.HasAcknowledgedEntryOf(term))
        {
            replicationState.NextIndex = startIndex;
        }
    }

    // A round that lags far behind the pipeline gets a partial response. In a large cluster, that commits nothing, so
    // the round would wait for the other members, even unresponsive ones.
    private void SkipDeliveredEntriesInLargeCluster(long term)
    {
        var isLargeCluster = !PartialResponses.AreSafeToCount(engine.Members.Count);
        if (isLargeCluster && appendSender?.GetDeliveredIndex(term) is { } deliveredIndex)
        {
            SkipEntriesUpTo(deliveredIndex);
        }
    }

    // A snapshot is outdated if the leader wrote a newer one during its transfer. DotNext does not learn that the
    // member has installed it, and would send the newer snapshot too.
    private void SkipEntriesOfInstalledSnapshot()
    {
        if (snapshotSender?.OutdatedSnapshotIndex is { } installedIndex)
        {
            SkipEntriesUpTo(installedIndex);
        }
    }

    private void SkipEntriesUpTo(long index) =>
        replicationState.NextIndex = Math.Max(replicationState.NextIndex, index + 1);

    /// <inheritdoc />
    public async Task<Result<ReplicationStatus>> AppendEntriesAsync<TEntry, TList>(
        long term, TList entries, long prevLogIndex, long prevLogTerm, long commitIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        if (appendSender is null)
        {
            // The member is this node itself, which already has the entries.
            return CreateResult(term, HeartbeatResult.ReplicatedWithLeaderTerm, prevLogIndex + entries.Count);
        }

        // State has already skipped the entries of an installed snapshot. It must do that only once.
        snapshotSender!.ForgetOutdatedSnapshot();
        try
        {
            var result = await CallMemberAsync(
                linkedToken => appendSender.SendAsync<TEntry, TList>(
                    term, entries, prevLogIndex, prevLogTerm, commitIndex, linkedToken),
                cancellationToken);

            // After a round of full size, the member may still be behind.
            var mayBePartial = entries.Count >= INodeLog.MaxEntriesPerRead;
            return mayBePartial ? PartialResponses.PreventUnsafeCommit(result, engine.Members.Count) : result;
        }
        catch (MemberUnavailableException) when (isRemoved)
        {
            // This member was removed, but the round still uses the old member list. The leader would step down unless
            // a majority of that list responds, so report a success that commits nothing.
            return CreateResult(term, HeartbeatResult.Replicated, prevLogIndex);
        }
    }

    /// <inheritdoc />
    public async Task<Result<HeartbeatResult>> InstallSnapshotAsync(
        long term, IRaftLogEntry snapshot, long snapshotIndex, IDataTransferObject configuration, long configurationVersion,
        CancellationToken cancellationToken)
    {
        if (snapshotSender is null)
        {
            // The member is this node itself.
            return new Result<HeartbeatResult> { Term = term, Value = HeartbeatResult.Replicated };
        }

        var snapshotTerm = snapshot.Term;
        var members = await configuration.ToByteArrayAsync(allocator: null, cancellationToken);
        var round = new SnapshotSender.Round(term, snapshotIndex, snapshotTerm, members, configurationVersion);
        var result = await CallMemberAsync(
            linkedToken => snapshotSender.SendAsync(round, linkedToken, lifetime.Token), cancellationToken);

        // The response is partial, because the member still lacks the entries after the snapshot.
        return result with { Value = PartialResponses.PreventUnsafeCommit(result.Value, engine.Members.Count) };
    }

    /// <summary>Not supported. DotNext needs it only for its own read barrier, which we do not use.</summary>
    public Task<long?> SynchronizeAsync(long commitIndex, CancellationToken cancellationToken) =>
        throw new NotSupportedException("a follower asks its leader for a read index instead");

    /// <summary>Not supported. DotNext needs it only to depose another node, which we never ask for.</summary>
    public Task<bool> ResignAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException("only the leader itself gives up its leadership");

    /// <inheritdoc />
    public ValueTask CancelPendingRequestsAsync()
    {
        var abandoned = Interlocked.Exchange(ref pendingRequestsCancellation, new CancellationTokenSource());
        return new ValueTask(abandoned.CancelAsync());
    }

    /// <inheritdoc />
    public ValueTask<IReadOnlyDictionary<string, string>> GetMetadataAsync(bool refresh = false, CancellationToken cancellationToken = default) =>
        new(new Dictionary<string, string>());

    /// <inheritdoc />
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            retention.Remove(GetRetainedIndex);
            lifetime.Cancel();
            pendingRequestsCancellation.Cancel();
            Replicator?.Dispose();
            Channel?.Dispose();
            appendSender?.Dispose();
        }

        base.Dispose(disposing);
    }

    // Returns the index after which the leader should keep its log for this member; null to keep nothing for it.
    private long? GetRetainedIndex()
    {
        var isThisNodeLeader = engine.Leader is { IsRemote: false };
        if (!isThisNodeLeader)
        {
            return null;
        }

        // The log is not kept for a member that is down, because it may stay away for good.
        var isUp = appendSender!.Link.IsAlive || snapshotSender!.IsSending;
        return isUp ? MatchIndex : null;
    }

    private async Task<long?> SendTermRequestAsync()
    {
        try
        {
            return await Channel!.AskTermAsync(lifetime.Token);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            return null;
        }
    }

    private static Result<ReplicationStatus> CreateResult(long term, HeartbeatResult result, long lastIndex) =>
        new() { Term = term, Value = new ReplicationStatus { Result = result, LastIndex = lastIndex } };

    private async Task<T> CallMemberAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            var pendingRequestsToken = Volatile.Read(ref pendingRequestsCancellation).Token;
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, pendingRequestsToken);
            var response = await call(linked.Token);
            status.RecordSuccess();
            return response;
        }
#pragma warning disable CA1031 // Any other exception would stop DotNext's loops permanently.
        catch (Exception e)
#pragma warning restore CA1031
        {
            cancellationToken.ThrowIfCancellationRequested();
            status.RecordFailure(e);
            _ = Interlocked.Increment(ref failedCallCount);
            var reason = e is RpcException rpc ? ConnectionErrors.GetPlainDetail(rpc) : e.Message;
            throw new MemberUnavailableException(this, reason, e);
        }
    }
}
