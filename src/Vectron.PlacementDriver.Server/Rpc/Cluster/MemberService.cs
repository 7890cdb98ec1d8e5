using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles operator calls that change the cluster's membership or leader.</summary>
internal sealed class MemberService(IReplicationHost replication, ReplicationCalls calls)
    : Protocol.Admin.V1.MemberService.MemberServiceBase
{
    /// <inheritdoc/>
    public override async Task<ReadmitMemberResponse> ReadmitMember(ReadmitMemberRequest request, ServerCallContext context)
    {
        if (request.NodeId == 0 || !Guid.TryParseExact(request.Incarnation, "N", out _))
        {
            throw RpcStatus.InvalidArgument("node_id must be at least 1, and incarnation must be 32 hexadecimal digits");
        }

        await ChangeAsync(new() { Kind = MemberChangeKind.Readmit, NodeId = request.NodeId, Incarnation = request.Incarnation }, context);
        return new ReadmitMemberResponse();
    }

    /// <inheritdoc/>
    public override async Task<AddMemberResponse> AddMember(AddMemberRequest request, ServerCallContext context)
    {
        if (request.NodeId == 0 || !HostPort.TryParse(request.RaftAddress, out var address) || address.IsWildcard)
        {
            throw RpcStatus.InvalidArgument($"node_id must be at least 1, and raft_address must be {HostPort.FormatDescription}, not a wildcard");
        }

        var result = await ChangeAsync(new() { Kind = MemberChangeKind.Add, NodeId = request.NodeId, RaftAddress = address.ToString() }, context);
        return new AddMemberResponse { Message = result.Message };
    }

    /// <inheritdoc/>
    public override async Task<RemoveMemberResponse> RemoveMember(RemoveMemberRequest request, ServerCallContext context)
    {
        var result = await ChangeAsync(new() { Kind = MemberChangeKind.Remove, NodeId = request.NodeId }, context);
        return new RemoveMemberResponse { Message = result.Message };
    }

    /// <inheritdoc/>
    public override async Task<TransferLeadershipResponse> TransferLeadership(
        TransferLeadershipRequest request, ServerCallContext context)
    {
        var result = await ChangeAsync(new() { Kind = MemberChangeKind.TransferLeadership, NodeId = request.NodeId }, context);
        return new TransferLeadershipResponse { LeaderNodeId = result.LeaderNodeId };
    }

    private async Task<MemberChangeResult> ChangeAsync(ChangeMembersRequest change, ServerCallContext context)
    {
        var dryRunContext = DryRunContext.Of(context);
        change.DryRun = dryRunContext is not null;
        var result = await replication.ChangeMembersAsync(change, calls.GetDeadlineToken(context));
        dryRunContext?.AddMessage(result.Message);
        return result.Outcome switch
        {
            MemberChangeOutcome.Done => result,
            MemberChangeOutcome.NotForwarded => throw CreateRedirectError(result.LeaderNodeId),
            MemberChangeOutcome.UnknownNode => throw RpcStatus.NotFound(result.Message),

            // Avoid UNAVAILABLE, because clients would retry until their deadline. The operator should decide whether
            // to try again.
            MemberChangeOutcome.Refused or MemberChangeOutcome.Unreachable =>
                throw new RpcException(new Status(StatusCode.FailedPrecondition, result.Message)),
            _ => throw RpcStatus.Unavailable(result.Message),
        };
    }

    private RpcException CreateRedirectError(ulong leaderId) => replication.Current.Peers.TryGetValue(leaderId, out var peer)
        ? new RpcException(
            new Status(StatusCode.FailedPrecondition, $"node {leaderId} is the leader: ask it at {peer.GrpcAddress}"),
            new Metadata { { RpcMetadata.Leader, peer.GrpcAddress } })
        : RpcStatus.Unavailable("no leader is known at the moment: try again");
}
