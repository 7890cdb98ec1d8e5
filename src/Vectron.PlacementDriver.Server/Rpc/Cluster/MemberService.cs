using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles operator calls that change the cluster's membership or leader.</summary>
internal sealed class MemberService(IReplicationHost replication, DeadlineTokens deadlines)
    : Protocol.Admin.V1.MemberService.MemberServiceBase
{
    /// <inheritdoc/>
    public override async Task<ReadmitMemberResponse> ReadmitMember(ReadmitMemberRequest request, ServerCallContext context)
    {
        var isValidIncarnation = Guid.TryParseExact(request.Incarnation, "N", out _);
        if (request.NodeId == 0 || !isValidIncarnation)
        {
            throw RpcStatus.InvalidArgument("node_id must be at least 1, and incarnation must be 32 hexadecimal digits");
        }

        var change = new ChangeMembersRequest
        {
            Kind = MemberChangeKind.Readmit,
            NodeId = request.NodeId,
            Incarnation = request.Incarnation,
        };
        await ChangeAsync(change, context);
        return new ReadmitMemberResponse();
    }

    /// <inheritdoc/>
    public override async Task<AddMemberResponse> AddMember(AddMemberRequest request, ServerCallContext context)
    {
        var address = ParseNonWildcardAddress(request.RaftAddress);
        if (request.NodeId == 0 || address is null)
        {
            throw RpcStatus.InvalidArgument(
                $"node_id must be at least 1, and raft_address must be {HostPort.FormatDescription}, not a wildcard");
        }

        var change = new ChangeMembersRequest
        {
            Kind = MemberChangeKind.Add,
            NodeId = request.NodeId,
            RaftAddress = address.ToString(),
        };
        var result = await ChangeAsync(change, context);
        return new AddMemberResponse { Message = result.Message };
    }

    /// <inheritdoc/>
    public override async Task<RemoveMemberResponse> RemoveMember(RemoveMemberRequest request, ServerCallContext context)
    {
        var change = new ChangeMembersRequest { Kind = MemberChangeKind.Remove, NodeId = request.NodeId };
        var result = await ChangeAsync(change, context);
        return new RemoveMemberResponse { Message = result.Message };
    }

    /// <inheritdoc/>
    public override async Task<TransferLeadershipResponse> TransferLeadership(
        TransferLeadershipRequest request, ServerCallContext context)
    {
        var change = new ChangeMembersRequest { Kind = MemberChangeKind.TransferLeadership, NodeId = request.NodeId };
        var result = await ChangeAsync(change, context);
        return new TransferLeadershipResponse { LeaderNodeId = result.LeaderNodeId };
    }

    private static HostPort? ParseNonWildcardAddress(string text)
    {
        if (!HostPort.TryParse(text, out var address))
        {
            return null;
        }

        return address.IsWildcard ? null : address;
    }

    private async Task<MemberChangeResult> ChangeAsync(ChangeMembersRequest change, ServerCallContext context)
    {
        var dryRunContext = DryRunContext.Of(context);
        change.DryRun = dryRunContext is not null;
        change.By = CallerName.Of(context);
        var result = await replication.ChangeMembersAsync(change, deadlines.GetToken(context));
        dryRunContext?.AddMessage(result.Message);
        if (result.Outcome == MemberChangeOutcome.Done)
        {
            RpcMetadata.ReportChanged(context, hasChanged: !result.IsUnchanged);
        }

        return result.Outcome switch
        {
            MemberChangeOutcome.Done => result,
            MemberChangeOutcome.NotForwarded => throw CreateRedirectError(result.LeaderNodeId),
            MemberChangeOutcome.UnknownNode => throw RpcStatus.NotFound(result.Message),

            // Avoid UNAVAILABLE, because clients would retry until their deadline. The operator should decide whether
            // to try again.
            MemberChangeOutcome.Refused or MemberChangeOutcome.Unreachable =>
                throw RpcStatus.FailedPrecondition(result.Message),
            _ => throw RpcStatus.Unavailable(result.Message),
        };
    }

    private RpcException CreateRedirectError(ulong leaderId)
    {
        if (!replication.Current.Peers.TryGetValue(leaderId, out var leader))
        {
            return RpcStatus.Unavailable("no leader is known at the moment: try again");
        }

        var message = $"node {leaderId} is the leader: ask it at {leader.GrpcAddress}";
        var trailers = new Metadata { { RpcMetadata.Leader, leader.GrpcAddress } };
        return new RpcException(new Status(StatusCode.FailedPrecondition, message), trailers);
    }
}
