using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// The gRPC service for peers, served at this node's Raft address. Its error messages include the node and the reason.
/// Register the service as a singleton, with no limit on the size of received messages.
/// </summary>
/// <remarks>
/// Most callers must be in this node's member list. A leader need not be, if its own list is newer. Calls that go to
/// <see cref="PeerHandlers"/> fail as "not serving" until the starting node has set their handler.
/// </remarks>
internal sealed class PeerServer(
    RaftEngine engine, ElectionControl elections, LocalPeer local, CallGuard guard, AppendGate gate, SnapshotReceiver snapshotReceiver,
    PeerHandlers handlers, UnknownCallerReporter unknownCallers, EarlyElection earlyElection)
    : PeerService.PeerServiceBase
{
    // Every call except Hello and Describe begins with this check. A node has a conflict if a leader's log has
    // contradicted its committed entries.
    private void RequireServingWithoutConflict()
    {
        if (!engine.IsServing)
        {
            throw CreateNotServingError();
        }

        gate.RequireNoHistoryConflict();
    }

    private PeerCaller RequireIntactFromMember(IMessage request, ServerCallContext context)
    {
        var caller = guard.RequireMember(context);
        local.Checksums.RequireIntact(request, caller.FromNodeId);
        return caller;
    }

    private RpcException CreateNotServingError()
    {
        // The first reason is set only if this process runs on a copy of a running node's data directory.
        var reason = local.CopiedDirectoryReason ?? $"node {local.Identity.NodeId} is starting or stopping";
        return new RpcException(new Status(StatusCode.Unavailable, reason));
    }

    /// <inheritdoc />
    public override Task<HelloResponse> Hello(HelloRequest request, ServerCallContext context)
    {
        unknownCallers.ReportIfUnknown(request.Sender, context.Peer);
        var members = local.Members;
        var identity = local.CreateNodeIdentity(isEmpty: HasNoRaftState);
        var response = new HelloResponse { Receiver = identity, MembersVersion = members.Version };
        foreach (var member in members.SortedMembers)
        {
            response.KnownIncarnations[member.NodeId] = member.Incarnation.ToString("N");
        }

        return Task.FromResult(PeerChecksum.Add(response));
    }

    private bool HasNoRaftState => local.Members.Count == 0 && engine.AuditTrail is { LastEntryIndex: 0, Term: 0 };

    /// <inheritdoc />
    public override async Task<PreVoteResponse> PreVote(VoteRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        var caller = await AdoptNewerListAndRequireMemberAsync(request, context);
        elections.AllowVoteIfTransferRequested(request);
        var result = await FailIfStoppingAsync(engine.HandlePreVoteAsync(caller, request, context.CancellationToken));
        var outcome = result.Value switch
        {
            PreVoteResult.Accepted => PreVoteOutcome.Accepted,
            PreVoteResult.RejectedByLeader => PreVoteOutcome.RejectedByLeader,
            _ => PreVoteOutcome.RejectedByFollower,
        };
        return PeerChecksum.Add(new PreVoteResponse { Term = result.Term, Outcome = outcome });
    }

    /// <inheritdoc />
    public override async Task<VoteResponse> Vote(VoteRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        var caller = await AdoptNewerListAndRequireMemberAsync(request, context);
        elections.AllowVoteIfTransferRequested(request);
        var result = await FailIfStoppingAsync(engine.HandleVoteAsync(caller, request, context.CancellationToken));
        return PeerChecksum.Add(new VoteResponse { Term = result.Term, Granted = result.Value });
    }

    // This node may have just been added to the cluster without knowing it yet. So if the candidate has a newer member
    // list, adopt that list first. Otherwise an election that needs this node's vote could never succeed.
    private async Task<PeerCaller> AdoptNewerListAndRequireMemberAsync(
        VoteRequest request, ServerCallContext context)
    {
        local.Checksums.RequireIntact(request, PeerMetadata.Read(context.RequestHeaders).FromNodeId);
        PeerRequestValidator.Validate(request);

        var carriesMemberList = request.ConfigurationVersion > 0;
        if (carriesMemberList && request.ConfigurationVersion > local.Members.Version)
        {
            guard.RequireExpectedRecipient(context);
            var candidateMembers = MemberConfiguration.Decode(
                request.Configuration.Span, "the candidate's member list");
            await engine.AdoptNewerMemberListAsync(candidateMembers, request.ConfigurationVersion);
        }

        var caller = guard.RequireMember(context);
        var isListUnknownToDotNext = engine.Members.Count == 0;
        if (isListUnknownToDotNext)
        {
            // The first member list has just been saved. DotNext refuses every candidate until it has that list too.
            await engine.SyncMembersAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return caller;
    }

    private ValueTask<T> FailIfStoppingAsync<T>(Task<T> work) => FailIfStoppingAsync(new ValueTask<T>(work));

    // DotNext cancels its pending work when the node stops. Without this, gRPC would log the cancellation as an error.
    private async ValueTask<T> FailIfStoppingAsync<T>(ValueTask<T> work)
    {
        try
        {
            return await work;
        }
        catch (OperationCanceledException) when (engine.Lifetime.IsCancellationRequested)
        {
            throw CreateNotServingError();
        }
    }

    /// <inheritdoc />
    public override async Task<AppendEntriesResponse> AppendEntries(AppendEntriesRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        var leader = guard.RequireLeader(context);
        local.Checksums.RequireIntact(request, leader.FromNodeId);
        return await FailIfStoppingAsync(ReceiveAppendAsync(request, leader, context.CancellationToken));
    }

    /// <inheritdoc />
    public override async Task StreamEntries(
        IAsyncStreamReader<AppendEntriesRequest> requestStream, IServerStreamWriter<AppendEntriesResponse> responseStream,
        ServerCallContext context)
    {
        RequireServingWithoutConflict();
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, engine.Lifetime);
        AppendEntriesRequest? lastRequest = null;
        var senderId = PeerMetadata.Read(context.RequestHeaders).FromNodeId;

        void Verify(AppendEntriesRequest request) => local.Checksums.RequireIntact(request, senderId);

        Task<AppendEntriesResponse> AppendAsync(AppendEntriesRequest request)
        {
            RequireServingWithoutConflict();
            var leader = guard.RequireLeader(context);
            lastRequest = request;
            return ReceiveAppendAsync(request, leader, context.CancellationToken);
        }

        // The stream may have ended because the leader's process is gone.
        void ReportEndOnce()
        {
            if (Interlocked.Exchange(ref lastRequest, null) is { } request)
            {
                earlyElection.OnStreamEnded(request.Term, request.Sequence);
            }
        }

        // Report a lost connection at once. After a slow write, this node would already have refused the pre-vote.
        using var registration = context.CancellationToken.Register(ReportEndOnce);
        try
        {
            await AppendStreamReceiver.RunAsync(requestStream, responseStream, Verify, AppendAsync, linked.Token);
        }
        catch (OperationCanceledException) when (engine.Lifetime.IsCancellationRequested)
        {
            throw CreateNotServingError();
        }
        finally
        {
            ReportEndOnce();
        }
    }

    private async Task<AppendEntriesResponse> ReceiveAppendAsync(
        AppendEntriesRequest request, PeerCaller leader, CancellationToken cancellationToken)
    {
        using var span = ReplicationTracing.StartReceiveSpan(request.Traceparent, request.Entries.Count);
        var response = await gate.AppendAsync(request, leader, cancellationToken);

        // What the leader knows of its state holds for this node's only once this node has all committed entries.
        var hasCaughtUp = response.Outcome is AppendOutcome.Replicated or AppendOutcome.ReplicatedWithLeaderTerm
            && request.PrevIndex + request.Entries.Count >= request.CommitIndex;
        if (hasCaughtUp && request.HasUnusedShardIds)
        {
            local.HasUnusedShardIds = true;
        }

        return PeerChecksum.Add(response);
    }

    /// <inheritdoc />
    public override async Task<InstallSnapshotResponse> InstallSnapshot(
        IAsyncStreamReader<InstallSnapshotRequest> requestStream, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        var leader = guard.RequireLeader(context);
        var installation = snapshotReceiver.ReceiveAsync(requestStream, leader, context.CancellationToken);
        return PeerChecksum.Add(await FailIfStoppingAsync(installation));
    }

    /// <inheritdoc />
    public override async Task<StandForElectionResponse> StandForElection(StandForElectionRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        _ = RequireIntactFromMember(request, context);
        var stands = await FailIfStoppingAsync(elections.StartElectionAsync(request.Term, context.CancellationToken));
        return PeerChecksum.Add(new StandForElectionResponse { Standing = stands });
    }

    /// <inheritdoc />
    public override Task<AskTermResponse> AskTerm(AskTermRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        _ = guard.RequireMember(context);
        return Task.FromResult(PeerChecksum.Add(new AskTermResponse { Term = engine.AuditTrail.Term }));
    }

    /// <inheritdoc />
    public override async Task<ReadIndexResponse> ReadIndex(ReadIndexRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        var caller = RequireIntactFromMember(request, context);
        var handler = handlers.ReadIndex ?? throw CreateNotServingError();

        // The caller's term shows that it has not voted for a leader of a newer term.
        var witness = new TermWitness(caller.FromNodeId, request.Term);
        var response = await handler(witness, context);

        // The caller now waits to apply the log up to this index, so tell it at once that those entries are committed.
        engine.Pipeline.SendCommitIndex(caller.FromNodeId, response.CommitIndex);
        return PeerChecksum.Add(response);
    }

    /// <inheritdoc />
    public override async Task<CompareStateResponse> CompareState(
        CompareStateRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        _ = RequireIntactFromMember(request, context);
        var handler = handlers.CompareState ?? throw CreateNotServingError();
        return PeerChecksum.Add(await handler(request, context));
    }

    /// <inheritdoc />
    public override Task<AskCallersResponse> AskCallers(AskCallersRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        _ = RequireIntactFromMember(request, context);
        var handler = handlers.AskCallers ?? throw CreateNotServingError();
        return Task.FromResult(PeerChecksum.Add(handler(request)));
    }

    /// <inheritdoc />
    public override async Task<ProposeResponse> Propose(ProposeRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        var caller = RequireIntactFromMember(request, context);
        var handler = handlers.Propose ?? throw CreateNotServingError();
        var response = await handler(request, context);

        // The caller now waits to apply its entry, so send it the commit index at once.
        engine.Pipeline.SendCommitIndex(caller.FromNodeId, response.Index);
        return PeerChecksum.Add(response);
    }

    /// <inheritdoc />
    public override async Task<ChangeMembersResponse> ChangeMembers(
        ChangeMembersRequest request, ServerCallContext context)
    {
        RequireServingWithoutConflict();
        _ = RequireIntactFromMember(request, context);
        var handler = handlers.ChangeMembers ?? throw CreateNotServingError();
        return PeerChecksum.Add(await handler(request, context.CancellationToken));
    }

    /// <inheritdoc />
    public override Task<DescribeResponse> Describe(DescribeRequest request, ServerCallContext context)
    {
        // Like Hello, this call only describes the node, so it is answered even after a conflict.
        guard.RequireExpectedRecipient(context);
        var handler = handlers.Describe ?? throw CreateNotServingError();
        return Task.FromResult(PeerChecksum.Add(handler()));
    }
}
