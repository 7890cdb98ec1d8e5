using System.Diagnostics.CodeAnalysis;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// DotNext's Raft, connected to our transport. It passes calls from peers to DotNext's handlers, makes DotNext use the
/// newest saved member list, and records the term in which this node becomes leader. Use it only inside this project:
/// parts of the inherited API are unsafe, especially the read barrier.
/// </summary>
internal sealed partial class RaftEngine : RaftCluster<PeerMember>, IRaftEngine
{
    // The inherited property AuditTrail is this same log, seen through DotNext's interface.
    private readonly INodeLog log;
    private readonly LocalPeer local;

    // The saved member list. The inherited property Members has DotNext's member objects, which follow this list.
    private readonly MemberListStore members;
    private readonly Func<RaftEngine, PeerIdentity, PeerMember> createMember;
    private long leadershipTerm;
    private long sequenceNumber;

    // Every failed election reports again that there is no leader. OnLeaderChanged uses this flag to log that once.
    private bool isLeaderLossLogged;

    /// <summary>Creates a node without starting it.</summary>
    [SetsRequiredMembers]
    public RaftEngine(
        RaftTimings timings, INodeLog log, LocalPeer local, MemberListStore members,
        Func<RaftEngine, PeerIdentity, PeerMember> createMember, ILogger logger)
        : base(new RaftTimingsAdapter(timings))
    {
        this.log = log;
        this.local = local;
        this.members = members;
        this.createMember = createMember;
        Logger = new DotNextLogger(logger);
        AuditTrail = log;
        Pipeline = new ReplicationPipeline(this);
        VoteRounds = new VoteRounds(timings, () => Members.Count);
        TracedEntries = log.Traced;
        LeaderChanged += OnLeaderChanged;
    }

    /// <summary>
    /// Raised when the leader changes or is lost. Handlers run under Raft's own lock, so they must do nothing but wake
    /// up other tasks.
    /// </summary>
    public event Action? LeadershipChanged;

    /// <summary>
    /// The leader with its current address; null if none is known. <see cref="RaftCluster{TMember}.Leader"/> may still
    /// return a member object with the old address.
    /// </summary>
    public PeerMember? CurrentLeader => Leader is { } leader ? TryGetMember(leader.Id) : null;

    /// <summary>Tracks which of this leader's entries belong to a trace.</summary>
    public TracedEntries TracedEntries { get; }

    /// <summary>Sends and commits entries without waiting for DotNext's replication rounds.</summary>
    public ReplicationPipeline Pipeline { get; }

    /// <summary>Whether this node answers its peers.</summary>
    public bool IsServing { get; private set; }

    /// <summary>
    /// The term in which this node last became leader. Give new entries this term rather than the log's current term,
    /// which may already belong to the next leader. Otherwise two different entries could get the same index and term,
    /// and Raft would never reconcile them.
    /// </summary>
    public long LeadershipTerm => Volatile.Read(ref leadershipTerm);

    /// <summary>
    /// The log index at which a new leader's first replication round starts: DotNext's choice, which a follower may
    /// reject, and the earlier index that <see cref="PeerMember"/> uses instead.
    /// </summary>
    public (long DotNextStartIndex, long StartIndex) FirstRound { get; private set; }

    /// <summary>Cancelled when the node stops.</summary>
    public CancellationToken Lifetime => LifecycleToken;

    long IRaftEngine.Term => AuditTrail.Term;

    long IRaftEngine.LastIndex => AuditTrail.LastEntryIndex;

    long IRaftEngine.CommitIndex => AuditTrail.LastCommittedEntryIndex;

    IReadOnlyCollection<IVotingMember> IRaftEngine.VotingMembers => Members;

    /// <inheritdoc />
    protected override ILogger Logger { get; }

    /// <summary>The sequence number of the next append request, counted across all members.</summary>
    public long GetNextSequenceNumber() => Interlocked.Increment(ref sequenceNumber);

    /// <inheritdoc />
    public override async Task StartAsync(CancellationToken cancellationToken = default)
    {
        IRaftCluster.SetConfigurationStorage(AuditTrail, members);
        await ApplyMemberListAsync(members.Current, cancellationToken);
        members.ConfigurationChanged += OnMembersChangedAsync;
        memberSyncLoop = ProcessMemberChangesAsync();
        if (Members.Count == 1 && !Members.Single().IsRemote)
        {
            // This node is the only member, so DotNext would let it resume its old term. Start a new term instead,
            // because entries that the node wrote in the old term may have been lost.
            _ = await AuditTrail.IncrementTermAsync(local.Identity.MemberId, cancellationToken);
        }

        await base.StartAsync(cancellationToken);
        await AdoptCommittedListsAsync(cancellationToken);
        IsServing = true;
        StartFollowing();
    }

    /// <inheritdoc />
    public override async Task StopAsync(CancellationToken cancellationToken = default)
    {
        IsServing = false;
        members.ConfigurationChanged -= OnMembersChangedAsync;
        _ = memberSyncRequests.Writer.TryComplete();
        await base.StopAsync(cancellationToken);
        await memberSyncLoop;
    }

    /// <summary>Creates a member that is not in the list yet, so that it can catch up first.</summary>
    public PeerMember CreateMember(PeerIdentity identity) => createMember(this, identity);

    /// <summary>Adds a member once it has caught up.</summary>
    public Task<bool> AddAsync(PeerMember member, int rounds, CancellationToken cancellationToken) =>
        AddMemberAsync(member, rounds, members, added => added.Identity, cancellationToken);

    /// <summary>Removes a member.</summary>
    public Task<bool> RemoveAsync(PeerIdentity member, CancellationToken cancellationToken) =>
        RemoveMemberAsync(member.MemberId, members, removed => removed.Identity, cancellationToken);

    ValueTask IRaftEngine.ReplicateAsync(BinaryLogEntry entry, CancellationToken cancellationToken)
    {
        if (Pipeline.CanReachMajority(entry.Term))
        {
            return ReplicatePipelinedAsync(entry, cancellationToken);
        }

        // Fall back to the method inherited from DotNext, which starts a replication round.
        return ReplicateAsync(entry, cancellationToken);
    }

    ValueTask<bool> IRaftEngine.ReadEntriesAsync(long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken) =>
        log.TryCopyEntriesAsync(firstIndex, lastIndex, request, cancellationToken);

    async ValueTask IRaftEngine.CommitAsync(long index, CancellationToken cancellationToken) =>
        _ = await AuditTrail.CommitAsync(index, cancellationToken);

    ValueTask<long[]> IRaftEngine.ReadTermsAsync(long firstIndex, long lastIndex, CancellationToken cancellationToken) =>
        AuditTrail.ReadAsync(TermsReader.Instance, firstIndex, lastIndex, cancellationToken);

    /// <summary>Appends the request's entries that are not in the log yet. The caller cannot cancel it.</summary>
    public ValueTask<Result<ReplicationStatus>> ReceiveEntriesAsync(PeerCaller caller, AppendEntriesRequest request, AppendOverlap overlap)
    {
        var newEntries = new WireEntryProducer(request.Entries, overlap.SkippedCount);
        var appendTask = AppendEntriesAsync(
            GetMemberId(caller), request.Term, newEntries,
            overlap.PrevIndex, overlap.PrevTerm, request.CommitIndex, stateVersion: 0, LifecycleToken);
        return HasMemberList(request) ? AdoptListsAfterAppendAsync(appendTask) : appendTask;
    }

    /// <summary>Installs a snapshot: first the member list, then the state.</summary>
    public async ValueTask<Result<HeartbeatResult>> ReceiveSnapshotAsync(
        PeerCaller caller, SnapshotHeader header, ReceivedSnapshot snapshot)
    {
        var configuration = MemberConfiguration.Decode(header.Configuration.Span, "the received member list");
        _ = await InstallConfigurationAsync(header.Term, configuration, header.ConfigurationVersion, LifecycleToken);
        return await InstallSnapshotAsync(GetMemberId(caller), header.Term, snapshot, header.SnapshotIndex, stateVersion: 0, LifecycleToken);
    }

    /// <summary>Returns the commit index, or null if this node is not the leader.</summary>
    public ValueTask<long?> HandleSynchronizeAsync(long commitIndex, CancellationToken cancellationToken) => SynchronizeAsync(commitIndex, cancellationToken);

    /// <summary>Steps down to follower; false when this node is not the leader.</summary>
    public ValueTask<bool> GiveUpLeadershipAsync(CancellationToken cancellationToken) => ResignAsync(cancellationToken);

    // Like DotNext's ReplicateAsync, but uses the pipeline instead of starting a replication round.
    private async ValueTask ReplicatePipelinedAsync(BinaryLogEntry entry, CancellationToken cancellationToken)
    {
        var leadershipToken = LeadershipToken;
        if (leadershipToken.IsCancellationRequested)
        {
            throw new NotLeaderException();
        }

        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, leadershipToken);
        try
        {
            var index = await AuditTrail.AppendAsync(entry, linked.Token);
            Pipeline.WakeReplicators();
            await AuditTrail.WaitForApplyAsync(index, linked.Token);
        }
        catch (OperationCanceledException e) when (leadershipToken.IsCancellationRequested)
        {
            throw new NotLeaderException(e);
        }
    }

    private static ClusterMemberId GetMemberId(PeerCaller caller) => PeerIdentity.ToMemberId(caller.FromNodeId, caller.FromIncarnation);

    private void OnLeaderChanged(RaftCluster<PeerMember> cluster, PeerMember? leader)
    {
        ReplicationMetrics.LeaderChanges.Add(1);
        var localNodeId = local.Identity.NodeId;
        if (leader is null)
        {
            if (!isLeaderLossLogged)
            {
                ConsensusLog.NoLeader(Logger, localNodeId, AuditTrail.Term);
            }
        }
        else if (leader.IsRemote)
        {
            ConsensusLog.Follows(Logger, localNodeId, leader.Identity.NodeId, AuditTrail.Term);
        }
        else
        {
            PlanFirstRound();
            Volatile.Write(ref leadershipTerm, AuditTrail.Term);
            ReplicationMetrics.ElectionsWon.Add(1);
            ConsensusLog.Leads(Logger, localNodeId, AuditTrail.Term);
        }

        if (leader is not null)
        {
            VoteRounds.ResetBackoff();
        }

        isLeaderLossLogged = leader is null;
        LeadershipChanged?.Invoke();
    }

    // DotNext has just appended an empty entry for the new term, and would start the round after that entry. We start
    // at the uncommitted entries instead, because a follower that lacks them would reject the round.
    private void PlanFirstRound()
    {
        // The round goes back at most this far from the empty entry, even if older entries are uncommitted too.
        const int MaxResentEntries = 16;

        var lastIndex = AuditTrail.LastEntryIndex;
        var firstUncommittedIndex = AuditTrail.LastCommittedEntryIndex + 1;
        var startIndex = Math.Max(firstUncommittedIndex, lastIndex - MaxResentEntries);
        FirstRound = (DotNextStartIndex: lastIndex + 1, StartIndex: startIndex);
    }
}
