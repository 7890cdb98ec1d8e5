using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// The gRPC service that peers call on the Raft address. Each error status names the node and the reason. Register it
/// as a singleton, with no limit on the size of received messages.
/// </summary>
internal sealed class PeerServer(
    RaftEngine cluster, ElectionControl candidacy, LocalPeer local, CallGuard guard, AppendGate gate, SnapshotReceiver snapshots,
    PeerHandlers handlers, UnknownCallers callers) : PeerService.PeerServiceBase
{
    /// <inheritdoc />
    public override Task<HelloResponse> Hello(HelloRequest request, ServerCallContext context)
    {
        callers.Notice(request.Sender, context.Peer);
        var members = local.Members;
        var response = new HelloResponse { Receiver = local.Describe(IsEmpty), MembersVersion = members.Version };
        foreach (var member in members.Sorted)
        {
            response.KnownIncarnations[member.NodeId] = member.Incarnation.ToString("N");
        }

        return Task.FromResult(response);
    }

    /// <inheritdoc />
    public override async Task<PreVoteResponse> PreVote(VoteRequest request, ServerCallContext context)
    {
        RequireServing();
        var caller = await RequireMemberAsync(request, context);
        candidacy.Admit(request);
        var result = await cluster.AnswerPreVoteAsync(caller, request, context.CancellationToken);
        return new PreVoteResponse
        {
            Term = result.Term,
            Outcome = result.Value switch
            {
                PreVoteResult.Accepted => PreVoteOutcome.Accepted,
                PreVoteResult.RejectedByLeader => PreVoteOutcome.RejectedByLeader,
                _ => PreVoteOutcome.RejectedByFollower,
            },
        };
    }

    /// <inheritdoc />
    public override async Task<VoteResponse> Vote(VoteRequest request, ServerCallContext context)
    {
        RequireServing();
        var caller = await RequireMemberAsync(request, context);
        candidacy.Admit(request);
        var result = await cluster.AnswerVoteAsync(caller, request, context.CancellationToken);
        return new VoteResponse { Term = result.Term, Granted = result.Value };
    }

    /// <inheritdoc />
    public override async Task<AppendEntriesResponse> AppendEntries(AppendEntriesRequest request, ServerCallContext context)
    {
        RequireServing();
        using var span = ReplicationTracing.StartReceiveSpan(request.Traceparent, request.Entries.Count);
        return await gate.AppendAsync(request, guard.RequireLeader(context), context.CancellationToken);
    }

    /// <inheritdoc />
    public override async Task StreamEntries(
        IAsyncStreamReader<AppendEntriesRequest> requestStream, IServerStreamWriter<AppendEntriesResponse> responseStream,
        ServerCallContext context)
    {
        RequireServing();
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, cluster.Lifetime);
        try
        {
            await AppendIntake.RunAsync(
                requestStream, responseStream, request => AppendEntries(request, context), linked.Token);
        }
        catch (OperationCanceledException) when (cluster.Lifetime.IsCancellationRequested)
        {
            throw NotServing();
        }
    }

    /// <inheritdoc />
    public override Task<InstallSnapshotResponse> InstallSnapshot(
        IAsyncStreamReader<InstallSnapshotRequest> requestStream, ServerCallContext context)
    {
        RequireServing();
        return snapshots.ReceiveAsync(requestStream, guard.RequireLeader(context), context.CancellationToken);
    }

    /// <inheritdoc />
    public override async Task<ResignResponse> Resign(ResignRequest request, ServerCallContext context)
    {
        RequireServing();
        _ = guard.RequireMember(context);
        return new ResignResponse { Resigned = await cluster.GiveUpLeadershipAsync(context.CancellationToken) };
    }

    /// <inheritdoc />
    public override async Task<StandForElectionResponse> StandForElection(StandForElectionRequest request, ServerCallContext context)
    {
        RequireServing();
        _ = guard.RequireMember(context);
        return new StandForElectionResponse
        {
            Standing = await candidacy.StartElectionAsync(request.Term, context.CancellationToken),
        };
    }

    /// <inheritdoc />
    public override async Task<SynchronizeResponse> Synchronize(SynchronizeRequest request, ServerCallContext context)
    {
        RequireServing();
        _ = guard.RequireMember(context);
        var response = new SynchronizeResponse();
        if (await cluster.AnswerSynchronizeAsync(request.CommitIndex, context.CancellationToken) is { } index)
        {
            response.CommitIndex = index;
        }

        return response;
    }

    /// <inheritdoc />
    public override Task<AskTermResponse> AskTerm(AskTermRequest request, ServerCallContext context)
    {
        RequireServing();
        _ = guard.RequireMember(context);
        return Task.FromResult(new AskTermResponse { Term = cluster.AuditTrail.Term });
    }

    /// <inheritdoc />
    public override async Task<ReadIndexResponse> ReadIndex(ReadIndexRequest request, ServerCallContext context)
    {
        RequireServing();
        var caller = guard.RequireMember(context);
        var response = await (handlers.ReadIndex ?? throw NotServing())(new TermWitness(caller.From, request.Term), context);
        cluster.Pipeline.SendCommit(caller.From, response.CommitIndex);
        return response;
    }

    /// <inheritdoc />
    public override Task<CompareStateResponse> CompareState(CompareStateRequest request, ServerCallContext context)
    {
        RequireServing();
        _ = guard.RequireMember(context);
        return (handlers.CompareState ?? throw NotServing())(request, context);
    }

    /// <inheritdoc />
    public override async Task<ProposeResponse> Propose(ProposeRequest request, ServerCallContext context)
    {
        RequireServing();
        var caller = guard.RequireMember(context);
        var response = await (handlers.Propose ?? throw NotServing())(request, context);
        cluster.Pipeline.SendCommit(caller.From, response.Index);
        return response;
    }

    /// <inheritdoc />
    public override Task<DescribeResponse> Describe(DescribeRequest request, ServerCallContext context)
    {
        guard.RequireSameDirectories(context);
        return Task.FromResult((handlers.Describe ?? throw NotServing())());
    }

    private bool IsEmpty => local.Members.Count == 0 && cluster.AuditTrail is { LastEntryIndex: 0, Term: 0 };

    // A newly added member may not know yet that it was added, so it also accepts the member list from a candidate.
    // Otherwise no election could succeed when its vote is needed for a majority.
    private async Task<PeerCaller> RequireMemberAsync(VoteRequest request, ServerCallContext context)
    {
        PeerRequestCheck.Require(request);
        if (request.ConfigurationVersion > Math.Max(0, local.Members.Version))
        {
            guard.RequireSameDirectories(context);
            var list = MemberConfiguration.Decode(request.Configuration.Span, "the candidate's member list");
            await cluster.LearnMembersAsync(list, request.ConfigurationVersion);
        }

        return guard.RequireMember(context);
    }

    private void RequireServing()
    {
        if (!cluster.IsServing)
        {
            throw NotServing();
        }

        gate.RequireNoConflict();
    }

    private RpcException NotServing() =>
        new(new Status(StatusCode.Unavailable, $"node {local.Identity.NodeId} is starting or stopping"));
}
