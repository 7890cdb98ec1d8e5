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
/// DotNext's Raft, connected to our transport. This file starts and stops it, and passes entries and snapshots to it.
/// Use it only inside this project: parts of the inherited API are unsafe, especially the read barrier.
/// </summary>
/// <remarks>
/// <para>RaftEngine.Members.cs has the <em>member sync</em>: a loop that makes DotNext's members follow the saved
/// member list (<see cref="StartMemberSyncAsync"/>, <see cref="StopMemberSyncRequests"/>,
/// <see cref="memberSyncLoop"/>). It also adopts committed lists that the log has not applied yet
/// (<see cref="AdoptCommittedListAsync"/>, <see cref="AdoptPreviousListAfterAsync"/>).</para>
/// <para>RaftEngine.Leader.cs follows the changes of leader (<see cref="OnLeaderChanged"/>).</para>
/// <para>RaftEngine.Votes.cs handles elections (<see cref="VoteRounds"/>).</para>
/// </remarks>
internal sealed partial class RaftEngine : RaftCluster<PeerMember>, IRaftEngine
{
    // The inherited property AuditTrail is this same log, seen through DotNext's interface.
    private readonly INodeLog log;
    private readonly LocalPeer local;
    private readonly MemberListStore savedMemberList;
    private readonly Func<RaftEngine, PeerIdentity, PeerMember> createMember;
    private long sequenceNumber;

    /// <summary>Creates a node without starting it.</summary>
    [SetsRequiredMembers]
    public RaftEngine(
        RaftTimings timings, INodeLog log, LocalPeer local, MemberListStore savedMemberList,
        Func<RaftEngine, PeerIdentity, PeerMember> createMember, ILogger logger)
        : base(new RaftTimingsAdapter(timings))
    {
        this.log = log;
        this.local = local;
        this.savedMemberList = savedMemberList;
        this.createMember = createMember;
        Logger = new DotNextLogger(logger);
        AuditTrail = log;
        Pipeline = new ReplicationPipeline(this);
        VoteRounds = new VoteRounds(timings, () => Members.Count);
        TracedEntries = log.Traced;
        LeaderChanged += OnLeaderChanged;
    }

    /// <summary>Tracks which of this leader's entries belong to a trace.</summary>
    public TracedEntries TracedEntries { get; }

    /// <summary>Sends and commits entries without waiting for DotNext's replication rounds.</summary>
    public ReplicationPipeline Pipeline { get; }

    /// <summary>Whether this node answers its peers.</summary>
    public bool IsServing { get; private set; }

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

    /// <summary>Applies the committed entries. Then this node answers its peers and takes part in elections.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken = default)
    {
        // Give DotNext the saved members before it starts.
        await StartMemberSyncAsync(cancellationToken);
        if (Members.Count == 1 && !Members.Single().IsRemote)
        {
            // This node is the only member, so DotNext would let it resume its old term. Start a new term instead,
            // because entries that the node wrote in the old term may have been lost.
            _ = await AuditTrail.IncrementTermAsync(local.Identity.MemberId, cancellationToken);
        }

        // This applies the log up to the commit index that was stored.
        await base.StartAsync(cancellationToken);

        // After a crash, the entries that are still unapplied may hold a newer committed member list. This node must
        // use that list before it answers a peer or stands for election.
        await AdoptCommittedListAsync(cancellationToken);
        IsServing = true;

        // This starts DotNext's election timer.
        StartFollowing();
    }

    /// <summary>Stops answering peers, stops DotNext, and waits for the member sync to end.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken = default)
    {
        IsServing = false;
        StopMemberSyncRequests();
        await base.StopAsync(cancellationToken);
        await memberSyncLoop;
    }

    /// <summary>Creates a member that is not in the list yet, so that it can catch up first.</summary>
    public PeerMember CreateMember(PeerIdentity identity) => createMember(this, identity);

    /// <summary>Adds a member once it has caught up.</summary>
    public Task<bool> AddAsync(PeerMember member, int rounds, CancellationToken cancellationToken) =>
        AddMemberAsync(member, rounds, savedMemberList, added => added.Identity, cancellationToken);

    /// <summary>Removes a member.</summary>
    public Task<bool> RemoveAsync(PeerIdentity member, CancellationToken cancellationToken) =>
        RemoveMemberAsync(member.MemberId, savedMemberList, removed => removed.Identity, cancellationToken);

    ValueTask IRaftEngine.ReplicateAsync(BinaryLogEntry entry, CancellationToken cancellationToken)
    {
        if (Pipeline.CanReachMajority(entry.Term))
        {
            return ReplicatePipelinedAsync(entry, cancellationToken);
        }

        // DotNext's method starts a replication round instead.
        return base.ReplicateAsync(entry, cancellationToken);
    }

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
        return CarriesMemberList(request) ? AdoptPreviousListAfterAsync(appendTask) : appendTask;
    }

    private static bool CarriesMemberList(AppendEntriesRequest request)
    {
        for (var i = 0; i < request.Entries.Count; i++)
        {
            if (request.Entries[i].IsConfiguration)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Installs a snapshot: first the member list, then the state.</summary>
    public async ValueTask<Result<HeartbeatResult>> ReceiveSnapshotAsync(
        PeerCaller caller, SnapshotHeader header, ReceivedSnapshot snapshot)
    {
        var configuration = MemberConfiguration.Decode(header.Configuration.Span, "the received member list");
        _ = await InstallConfigurationAsync(header.Term, configuration, header.ConfigurationVersion, LifecycleToken);
        return await InstallSnapshotAsync(GetMemberId(caller), header.Term, snapshot, header.SnapshotIndex, stateVersion: 0, LifecycleToken);
    }

    /// <summary>Steps down to follower; false when this node is not the leader.</summary>
    public ValueTask<bool> GiveUpLeadershipAsync(CancellationToken cancellationToken) => ResignAsync(cancellationToken);

    private static ClusterMemberId GetMemberId(PeerCaller caller) => PeerIdentity.ToMemberId(caller.FromNodeId, caller.FromIncarnation);
}
