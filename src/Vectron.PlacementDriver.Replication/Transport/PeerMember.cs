using System.Globalization;
using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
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
internal sealed partial class PeerMember : Disposable, IRaftClusterMember, IElector
{
    // DotNext commits the median index of the first answers that form a majority. In a larger cluster, that is safe
    // only if each answer covers the whole round. An answer to a snapshot, or to part of a long list of entries, covers
    // only part of the round.
    private const int MaxMembersForPartialAnswers = 3;

    private readonly RaftEngine cluster;
    private readonly AppendSender? appends;
    private readonly SnapshotSender? snapshotSender;
    private readonly RequestCoalescer<long?>? termRequests;
    private readonly PeerStatus status;
    private readonly KeyValuePair<string, object?> tag;
    private readonly CancellationTokenSource lifetime = new();
    private CancellationTokenSource pending = new();
    private IRaftClusterMember.ReplicationState replication;
    private volatile bool isRemoved;

    /// <summary>Creates a member of the cluster. This node itself has no channel.</summary>
    public PeerMember(
        PeerIdentity identity, RaftEngine cluster, LocalPeer local, SnapshotStore snapshots, RaftTimings timings,
        TimeProvider time, ILogger logger)
    {
        this.cluster = cluster;
        Identity = identity;
        EndPoint = new DnsEndPoint(identity.Address.Host, identity.Address.Port);
        status = new PeerStatus(identity, logger);
        tag = ReplicationMetrics.Tag("peer", identity.NodeId.ToString(CultureInfo.InvariantCulture));
        if (identity.MemberId != local.Identity.MemberId)
        {
            ReplicationMetrics.PeerFailures.Add(0, tag);
            Channel = new PeerChannel(identity, local, timings, time);
            appends = new AppendSender(identity, Channel, cluster.Traced, cluster.NextSequence);
            Replicator = new FollowerReplicator(appends, cluster, time, logger);
            appends.Answered += cluster.Pipeline.Advance;
            appends.Answered += Replicator.Wake;
            snapshotSender = new SnapshotSender(identity, Channel, appends, snapshots, timings, logger);
            termRequests = new RequestCoalescer<long?>(AskTermOnceAsync);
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

    /// <summary>Whether the last call to this member was answered; this node itself always answers.</summary>
    public bool IsAnswering => Status is ClusterMemberStatus.Available;

    /// <inheritdoc />
    public ClusterMemberId Id => Identity.MemberId;

    /// <inheritdoc />
    public EndPoint EndPoint { get; }

    /// <inheritdoc />
    public bool IsRemote => Channel is not null;

    /// <inheritdoc />
    public bool IsLeader => ReferenceEquals(cluster.Leader, this);

    /// <inheritdoc />
    public ClusterMemberStatus Status => IsRemote ? status.Current : ClusterMemberStatus.Available;

    /// <summary>
    /// Asks the member for its current term, or returns null if it does not answer. Concurrent callers share one
    /// request, so a member that hangs has only one pending request at a time.
    /// </summary>
    public Task<long?> AskTermAsync() => termRequests?.JoinAsync(CancellationToken.None) ?? Task.FromResult<long?>(cluster.AuditTrail.Term);

    /// <summary>Records that a committed member list has dropped this member, or given it another address.</summary>
    public void MarkAsRemoved() => isRemoved = true;

    /// <summary>
    /// The start time of the latest append that this member answered; see
    /// <see cref="AppendSender.LastConfirmedStart"/>.
    /// </summary>
    public long LastConfirmedStart => appends?.LastConfirmedStart ?? long.MaxValue;

    /// <summary>The last entry that this member is known to have on disk in the current leader's term.</summary>
    public long MatchIndex => appends?.MatchIndex ?? long.MaxValue;

    ulong IElector.NodeId => Identity.NodeId;

    // Tells DotNext where to start its next round.
    // If a follower is far behind, a round sends only part of the missing entries,
    // and the pipeline sends the rest. The next round must skip the entries that the pipeline has delivered. Otherwise
    // every round would be partial: it would not count towards a commit, and it would wait for hung nodes.
    ref IRaftClusterMember.ReplicationState IRaftClusterMember.State
    {
        get
        {
            // DotNext starts after a new leader's first entry, which no member has yet, so every member would refuse
            // the first round.
            var term = cluster.LeadershipTerm;
            var (libraryStart, start) = cluster.FirstRound;
            if (replication.NextIndex == libraryStart && appends?.MatchIndexIn(term) == 0)
            {
                replication.NextIndex = start;
            }

            // After a refused append there is no sent index, so DotNext can go back as far as it needs to.
            if (cluster.Members.Count > MaxMembersForPartialAnswers && appends?.SentIndexIn(term) is { } sent)
            {
                replication.NextIndex = Math.Max(replication.NextIndex, Math.Min(sent, appends.MatchIndexIn(term)) + 1);
            }

            return ref replication;
        }
    }

    /// <inheritdoc />
    public async Task<Result<ReplicationStatus>> AppendEntriesAsync<TEntry, TList>(
        long term, TList entries, long prevLogIndex, long prevLogTerm, long commitIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        if (appends is null)
        {
            return Answer(term, HeartbeatResult.ReplicatedWithLeaderTerm, prevLogIndex + entries.Count);
        }

        try
        {
            var result = await GuardAsync(
                linked => appends.SendAsync<TEntry, TList>(term, entries, prevLogIndex, prevLogTerm, commitIndex, linked), cancellationToken);
            return entries.Count >= INodeLog.MaxEntriesPerRead
                ? result with { Value = result.Value with { Result = ExcludeFromCommit(result.Value.Result) } }
                : result;
        }
        catch (MemberUnavailableException) when (isRemoved)
        {
            // The round started with the old member list, and the leader would step down without a majority of that
            // list. So report a success that commits nothing.
            return Answer(term, HeartbeatResult.Replicated, prevLogIndex);
        }
    }

    /// <inheritdoc />
    public async Task<Result<HeartbeatResult>> InstallSnapshotAsync(
        long term, IRaftLogEntry snapshot, long snapshotIndex, IDataTransferObject configuration, long configurationVersion,
        CancellationToken cancellationToken)
    {
        if (snapshotSender is null)
        {
            return new Result<HeartbeatResult> { Term = term, Value = HeartbeatResult.Replicated };
        }

        var snapshotTerm = snapshot.Term;
        var members = await configuration.ToByteArrayAsync(null, cancellationToken);
        var result = await GuardAsync(
            linked => snapshotSender.SendAsync(
                term, snapshotIndex, snapshotTerm, members, configurationVersion, linked, lifetime.Token),
            cancellationToken);
        return result with { Value = ExcludeFromCommit(result.Value) };
    }

    /// <inheritdoc />
    public async Task<long?> SynchronizeAsync(long commitIndex, CancellationToken cancellationToken)
    {
        if (Channel is null)
        {
            return null;
        }

        var request = new SynchronizeRequest { CommitIndex = commitIndex };
        var response = await GuardAsync(linked => Channel.SynchronizeAsync(request, linked), cancellationToken);
        return response.HasCommitIndex ? response.CommitIndex : null;
    }

    /// <inheritdoc />
    public async Task<bool> ResignAsync(CancellationToken cancellationToken) => Channel is null
        ? await cluster.GiveUpLeadershipAsync(cancellationToken)
        : (await GuardAsync(Channel.ResignAsync, cancellationToken)).Resigned;

    /// <inheritdoc />
    public ValueTask CancelPendingRequestsAsync()
    {
        var abandoned = Interlocked.Exchange(ref pending, new CancellationTokenSource());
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
            lifetime.Cancel();
            pending.Cancel();
            Replicator?.Dispose();
            Channel?.Dispose();
            appends?.Dispose();
        }

        base.Dispose(disposing);
    }

    private async Task<long?> AskTermOnceAsync()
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

    // Keeps DotNext from counting a partial answer towards a commit. The pipeline counts it instead.
    private HeartbeatResult ExcludeFromCommit(HeartbeatResult result) =>
        result is HeartbeatResult.ReplicatedWithLeaderTerm && cluster.Members.Count > MaxMembersForPartialAnswers
            ? HeartbeatResult.Replicated
            : result;

    private static Result<ReplicationStatus> Answer(long term, HeartbeatResult result, long lastIndex) =>
        new() { Term = term, Value = new ReplicationStatus { Result = result, LastIndex = lastIndex } };

    private async Task<T> GuardAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Volatile.Read(ref pending).Token);
            var response = await call(linked.Token);
            status.Answered();
            return response;
        }
#pragma warning disable CA1031 // Any other exception would stop DotNext's loops permanently.
        catch (Exception e)
#pragma warning restore CA1031
        {
            cancellationToken.ThrowIfCancellationRequested();
            status.Failed(e);
            ReplicationMetrics.PeerFailures.Add(1, tag);
            throw new MemberUnavailableException(this, e is RpcException rpc ? rpc.Status.Detail : e.Message, e);
        }
    }
}
