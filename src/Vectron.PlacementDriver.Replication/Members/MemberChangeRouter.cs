using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Takes an operator's request to the leader's <see cref="MemberAdministration"/>. A follower forwards it over the Raft
/// connection, because the operator may be unable to reach the address that the leader advertises.
/// </summary>
internal sealed class MemberChangeRouter(
    RaftNode node, MemberAdministration administration, MemberChangeRecorder recorder)
{
    private static readonly MemberChangeResult NotLeading =
        new(MemberChangeOutcome.NotLeader, "no leader is known at the moment: try again");

    /// <summary>Carries out a request here or on the leader.</summary>
    public async Task<MemberChangeResult> ChangeAsync(ChangeMembersRequest request, CancellationToken cancellationToken)
    {
        var leader = node.Leader;
        if (leader?.Channel is not { } channel)
        {
            // Either no leader is known, or this node is the leader and so has no channel to itself.
            return await ChangeIfLeaderAsync(request, cancellationToken);
        }

        try
        {
            var response = await channel.ChangeMembersAsync(request, cancellationToken);
            if (!Enum.TryParse<MemberChangeOutcome>(response.Outcome, out var outcome))
            {
                // This release does not know the leader's outcome.
                outcome = MemberChangeOutcome.Refused;
            }

            return new MemberChangeResult(outcome, response.Message)
            {
                LeaderNodeId = response.LeaderNodeId,
                IsUnchanged = response.Unchanged,
            };
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return ToFailedForwardResult(failure, leader.Identity.NodeId);
        }
    }

    /// <summary>Handles a follower's request. It is never forwarded again, so that two nodes cannot pass it back and forth.</summary>
    public async Task<ChangeMembersResponse> HandleForwardedAsync(ChangeMembersRequest request, CancellationToken cancellationToken)
    {
        var result = await ChangeIfLeaderAsync(request, cancellationToken);
        return new ChangeMembersResponse
        {
            Outcome = result.Outcome.ToString(),
            Message = result.Message,
            LeaderNodeId = result.LeaderNodeId,
            Unchanged = result.IsUnchanged,
        };
    }

    private static MemberChangeResult ToFailedForwardResult(RpcException failure, ulong leaderId)
    {
        // The leader answers FailedPrecondition if this node is no longer a member, or if the request was damaged.
        var wasRefused = failure.StatusCode is StatusCode.FailedPrecondition;
        var isNothingChanged = wasRefused || PeerCallFailure.IsUnsent(failure);
        return isNothingChanged ? RedirectToLeader(leaderId) : OutcomeUnknown(leaderId);
    }

    private static MemberChangeResult RedirectToLeader(ulong leaderId) =>
        new(MemberChangeOutcome.NotForwarded, $"node {leaderId} is the leader") { LeaderNodeId = leaderId };

    // NotLeader also stands for a leader that was lost during the change. The client gets UNAVAILABLE and retries.
    private static MemberChangeResult OutcomeUnknown(ulong leaderId) =>
        new(MemberChangeOutcome.NotLeader, $"the leader, node {leaderId}, did not answer, so the outcome is unknown");

    private async Task<MemberChangeResult> ChangeIfLeaderAsync(
        ChangeMembersRequest request, CancellationToken cancellationToken)
    {
        var result = node.IsLeader ? await DispatchAsync(request, cancellationToken) : NotLeading;
        if (result is { Outcome: MemberChangeOutcome.Done, IsUnchanged: false } && !request.DryRun)
        {
            await recorder.RecordAsync(request, node.Local.Identity.NodeId);
        }

        var leaderIdOrZero = node.Leader?.Identity.NodeId ?? 0;
        return result with { LeaderNodeId = leaderIdOrZero };
    }

    private async Task<MemberChangeResult> DispatchAsync(
        ChangeMembersRequest request, CancellationToken cancellationToken)
    {
        // Only a new member's id is checked here. The administration rejects any other id that it does not know.
        var hasNodeId = request.NodeId > 0;
        var hasIncarnation = Guid.TryParseExact(request.Incarnation, "N", out var incarnation);
        return request.Kind switch
        {
            MemberChangeKind.Add when hasNodeId =>
                await administration.AddAsync(request.NodeId, request.RaftAddress, request.DryRun, cancellationToken),
            MemberChangeKind.Remove =>
                await administration.RemoveAsync(request.NodeId, request.DryRun, cancellationToken),
            MemberChangeKind.Readmit when hasIncarnation =>
                await administration.ReadmitAsync(request.NodeId, incarnation, request.DryRun, cancellationToken),
            MemberChangeKind.TransferLeadership =>
                await administration.TransferLeadershipAsync(request.NodeId, request.DryRun, cancellationToken),
            _ => new(MemberChangeOutcome.Refused, $"the leader does not understand the request {request}"),
        };
    }
}
