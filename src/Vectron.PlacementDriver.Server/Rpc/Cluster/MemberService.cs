using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles operator calls that change the cluster's membership or leader.</summary>
internal sealed class MemberService(ReplicationHost replication, ReplicationCalls calls)
    : Protocol.Admin.V1.MemberService.MemberServiceBase
{
    /// <inheritdoc/>
    public override async Task<ReadmitMemberResponse> ReadmitMember(ReadmitMemberRequest request, ServerCallContext context)
    {
        if (request.NodeId == 0 || !Guid.TryParseExact(request.Incarnation, "N", out var incarnation))
        {
            throw RpcStatus.InvalidArgument("node_id must be at least 1, and incarnation must be 32 hexadecimal digits");
        }

        await ChangeMembershipAsync(context, (dryRun, cancellationToken) => replication.Members.ReadmitAsync(request.NodeId, incarnation, dryRun, cancellationToken));
        return new ReadmitMemberResponse();
    }

    /// <inheritdoc/>
    public override async Task<AddMemberResponse> AddMember(AddMemberRequest request, ServerCallContext context)
    {
        if (request.NodeId == 0 || !HostPort.TryParse(request.RaftAddress, out var address) || address.IsWildcard)
        {
            throw RpcStatus.InvalidArgument($"node_id must be at least 1, and raft_address must be {HostPort.FormatDescription}, not a wildcard");
        }

        var message = await ChangeMembershipAsync(
            context, (dryRun, cancellationToken) => replication.Members.AddAsync(request.NodeId, address.ToString(), dryRun, cancellationToken));
        return new AddMemberResponse { Message = message };
    }

    /// <inheritdoc/>
    public override async Task<RemoveMemberResponse> RemoveMember(RemoveMemberRequest request, ServerCallContext context)
    {
        var message = await ChangeMembershipAsync(
            context, (dryRun, cancellationToken) => replication.Members.RemoveAsync(request.NodeId, dryRun, cancellationToken));
        return new RemoveMemberResponse { Message = message };
    }

    /// <inheritdoc/>
    public override async Task<TransferLeadershipResponse> TransferLeadership(
        TransferLeadershipRequest request, ServerCallContext context)
    {
        await ChangeMembershipAsync(context, (dryRun, cancellationToken) => replication.Members.TransferLeadershipAsync(request.NodeId, dryRun, cancellationToken));
        return new TransferLeadershipResponse { LeaderNodeId = replication.Status.LeaderNodeId };
    }

    private async Task<string> ChangeMembershipAsync(
        ServerCallContext context, Func<bool, CancellationToken, Task<MemberChangeResult>> change)
    {
        RequireLeader();
        var dryRunContext = DryRunContext.Of(context);
        var result = await calls.WithDeadlineAsync(
            context, cancellationToken => new ValueTask<MemberChangeResult>(change(dryRunContext is not null, cancellationToken)));
        dryRunContext?.AddMessage(result.Message);
        return result.Outcome switch
        {
            MemberChangeOutcome.Done => result.Message,
            MemberChangeOutcome.UnknownNode => throw RpcStatus.NotFound(result.Message),

            // Avoid UNAVAILABLE, because clients would retry until their deadline. The operator should decide whether
            // to try again.
            MemberChangeOutcome.Refused or MemberChangeOutcome.Unreachable =>
                throw new RpcException(new Status(StatusCode.FailedPrecondition, result.Message)),
            _ => throw RpcStatus.Unavailable(result.Message),
        };
    }

    private void RequireLeader()
    {
        if (replication.Status is { Role: not RaftRole.Leader, LeaderNodeId: var leaderId })
        {
            throw CreateRedirectError(leaderId);
        }
    }

    private RpcException CreateRedirectError(ulong leaderId) => replication.Current.Peers.TryGetValue(leaderId, out var peer)
        ? new RpcException(
            new Status(StatusCode.FailedPrecondition, $"node {leaderId} is the leader: ask it at {peer.GrpcAddress}"),
            new Metadata { { RpcMetadata.Leader, peer.GrpcAddress } })
        : RpcStatus.Unavailable("no leader is known at the moment: try again");
}
