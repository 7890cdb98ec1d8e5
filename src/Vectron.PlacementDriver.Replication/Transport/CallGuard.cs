using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Accepts a peer's call only if each node knows the other's current incarnation (the random id of its data directory).
/// A node that lost its directory has a new incarnation, so it cannot make or receive calls under its old identity.
/// </summary>
internal sealed class CallGuard(LocalPeer local, SecondClusterDetector secondCluster, ILogger logger)
{
    // The gRPC trailer of a refusal that says: "you expected another data directory at this node".
    private const string WrongRecipientDirectoryKey = "vectron-other-directory";

    // The gRPC trailer of a refusal that says: "this node has founded a second cluster".
    private const string SecondClusterKey = "vectron-second-cluster";

    // Part of every refusal that concerns a data directory, whether it is this node's or the caller's.

    private string lastRefusal = string.Empty;

    private string LocalNodeName => $"node {local.Identity.NodeId} ({local.Identity.Incarnation:N})";

    /// <summary>Checks a call that only a member may make: votes, read indexes, proposals.</summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION or INVALID_ARGUMENT, with the reason.</exception>
    public PeerCaller RequireMember(ServerCallContext context)
    {
        var caller = ReadCallerAndCheckRecipient(context);
        var members = local.Members;
        if (!local.IsAdmitted)
        {
            throw Refuse($"{LocalNodeName} is not admitted to the cluster yet");
        }

        RequireListedCaller(caller, members);
        return caller;
    }

    /// <summary>
    /// Checks a call from a leader. The leader must be in this node's member list, unless the leader's list is newer. A
    /// node that has not been admitted has no list, and accepts any leader that addresses its incarnation.
    /// </summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION or INVALID_ARGUMENT, with the reason.</exception>
    public PeerCaller RequireLeader(ServerCallContext context)
    {
        var caller = ReadCallerAndCheckRecipient(context, isFromLeader: true);
        var members = local.Members;
        var callerHasNoMemberList = caller.MembersVersion < 0;
        if (callerHasNoMemberList)
        {
            throw Refuse($"node {caller.FromNodeId} ({caller.FromIncarnation:N}) is not admitted to the cluster and cannot lead it");
        }

        var callerHasNewerList = caller.MembersVersion > members.Version;
        var thisNodeHasNoList = members.Count == 0;
        if (callerHasNewerList || thisNodeHasNoList)
        {
            return caller;
        }

        RequireListedCaller(caller, members);
        return caller;
    }

    /// <summary>
    /// Checks that a call is meant for this cluster, node and incarnation. The caller does not have to be a member yet.
    /// </summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION or INVALID_ARGUMENT, with the reason.</exception>
    public void RequireExpectedRecipient(ServerCallContext context) => _ = ReadCallerAndCheckRecipient(context);

    /// <summary>
    /// Tells a caller whether its call was refused because the recipient has another data directory than expected.
    /// </summary>
    public static bool IsDirectoryMismatch(RpcException refusal) =>
        refusal.Trailers.Get(WrongRecipientDirectoryKey) is not null;

    /// <summary>Tells a caller whether the recipient refused because it has founded a second cluster.</summary>
    public static bool IsSecondCluster(RpcException refusal) => refusal.Trailers.Get(SecondClusterKey) is not null;

    // Checks the caller's certificate, the cluster and the recipient. It does not check the caller's incarnation.
    private PeerCaller ReadCallerAndCheckRecipient(ServerCallContext context, bool isFromLeader = false)
    {
        var caller = PeerMetadata.Read(context.RequestHeaders);
        var authenticated = context.GetHttpContext().Features.Get<AuthenticatedNode>();
        if (authenticated is not null && authenticated.NodeId != caller.FromNodeId)
        {
            throw Refuse($"the caller says that it is node {caller.FromNodeId}, but its certificate belongs to node {authenticated.NodeId}");
        }

        if (caller.ClusterNumber != local.ClusterNumber)
        {
            throw Refuse($"{LocalNodeName} belongs to cluster {local.ClusterNumber}, but node {caller.FromNodeId} is calling from cluster {caller.ClusterNumber}");
        }

        var isFromFormerCluster = secondCluster.RecordCall(caller, isFromLeader);
        if (isFromFormerCluster && secondCluster.IsDetected)
        {
            throw new RpcException(Refuse(secondCluster.Reason).Status, new Metadata { { SecondClusterKey, "true" } });
        }

        var bothKnowClusterUid = caller.ClusterUid.Length > 0 && local.ClusterUid.Length > 0;
        if (bothKnowClusterUid && caller.ClusterUid != local.ClusterUid)
        {
            throw Refuse($"{LocalNodeName} belongs to cluster {local.ClusterUid}, but node {caller.FromNodeId} is calling from cluster {caller.ClusterUid}");
        }

        if (caller.ToNodeId != local.Identity.NodeId)
        {
            throw Refuse($"this is {LocalNodeName}, but the caller, node {caller.FromNodeId}, wants node {caller.ToNodeId}: correct the addresses");
        }

        if (caller.ToIncarnation != local.Identity.Incarnation)
        {
            throw RefuseWrongRecipientDirectory(caller);
        }

        return caller;
    }

    private RpcException RefuseWrongRecipientDirectory(PeerCaller caller)
    {
        var refusal = Refuse(
            $"this is {LocalNodeName}, but the caller, node {caller.FromNodeId}, "
            + $"knows it as {caller.ToIncarnation:N}: "
            + DescribeDirectoryMismatch(local.Identity.NodeId, local.Identity.Incarnation));
        var trailers = new Metadata { { WrongRecipientDirectoryKey, local.Identity.Incarnation.ToString("N") } };
        return new RpcException(refusal.Status, trailers);
    }

    private void RequireListedCaller(PeerCaller caller, MemberConfiguration members)
    {
        var member = members.Find(caller.FromNodeId);
        if (member is null || member.Incarnation != caller.FromIncarnation)
        {
            throw Refuse(DescribeUnlistedCaller(caller));
        }
    }

    private string DescribeUnlistedCaller(PeerCaller caller)
    {
        if (local.Members.Find(caller.FromNodeId) is not { } member)
        {
            return $"node {caller.FromNodeId} ({caller.FromIncarnation:N}) is not a member of the cluster, "
                + $"according to {LocalNodeName}";
        }

        // The caller is a member, but has another data directory than the list gives.
        return $"{LocalNodeName} knows node {caller.FromNodeId} as {member.Incarnation:N}, "
            + $"not as {caller.FromIncarnation:N}: "
            + DescribeDirectoryMismatch(caller.FromNodeId, caller.FromIncarnation);
    }

    private static string DescribeDirectoryMismatch(ulong nodeId, Guid incarnation) =>
        "its data directory is not the one that was admitted. "
        + $"Restore that directory, or readmit node {nodeId} with incarnation {incarnation:N}"
        + ", which needs a leader";

    // A refused peer retries many times a second, so log a reason only if it differs from the previous one.
    private RpcException Refuse(string reason)
    {
        var previousReason = Interlocked.Exchange(ref lastRefusal, reason);
        if (reason != previousReason)
        {
            TransportLog.CallRefused(logger, reason);
        }

        return new RpcException(new Status(StatusCode.FailedPrecondition, reason));
    }
}
