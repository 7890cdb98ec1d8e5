using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>
/// Calls that manage the driver's own nodes. A follower forwards them to the leader. If it cannot, it responds with
/// a redirect to the leader's gRPC address, and the client follows the redirect.
/// </content>
public sealed partial class PlacementDriverAdmin
{
    /// <summary>Adds a driver node to the cluster.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<AddMemberResponse>> AddMemberAsync(
        AddMemberRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(MemberService.MemberServiceClient.AddMember),
            CallKind.Write,
            static (node, message, options) => node.Members.AddMemberAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Removes a driver node from the cluster.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<RemoveMemberResponse>> RemoveMemberAsync(
        RemoveMemberRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(MemberService.MemberServiceClient.RemoveMember),
            CallKind.Write,
            static (node, message, options) => node.Members.RemoveMemberAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Readmits a node that lost its data directory.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ReadmitMemberResponse>> ReadmitMemberAsync(
        ReadmitMemberRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(MemberService.MemberServiceClient.ReadmitMember),
            CallKind.Write,
            static (node, message, options) => node.Members.ReadmitMemberAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Transfers leadership to another node.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<TransferLeadershipResponse>> TransferLeadershipAsync(
        TransferLeadershipRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(MemberService.MemberServiceClient.TransferLeadership),
            CallKind.Write,
            static (node, message, options) => node.Members.TransferLeadershipAsync(message, options),
            request,
            call,
            cancellationToken);
}
