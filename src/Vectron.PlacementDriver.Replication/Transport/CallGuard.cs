using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Accepts a peer's call only if both nodes know each other by their current incarnations. A node that lost its data
/// directory has a new incarnation, so it can neither receive calls for the old incarnation nor make calls in that
/// incarnation's name.
/// </summary>
internal sealed class CallGuard(LocalPeer local, ILogger logger)
{
    private const string OtherDirectoryKey = "vectron-other-directory";

    // Nodes of the first release send no trailer, so their refusal is recognized by this text.
    private const string OtherDirectoryText = "its data directory is not the one that was admitted";

    private string lastRefusal = string.Empty;

    /// <summary>Checks a call that only a member may make: votes, read indexes, proposals.</summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION or INVALID_ARGUMENT, naming both sides.</exception>
    public PeerCaller RequireMember(ServerCallContext context)
    {
        var caller = RequireMatchingIdentities(context);
        var members = local.Members;
        if (!local.IsAdmitted)
        {
            throw Refuse($"{ThisNode} is not admitted to the cluster yet");
        }

        return members.Find(caller.From) is { } known && known.Incarnation == caller.FromIncarnation
            ? caller
            : throw Refuse(DescribeUnknown(caller));
    }

    /// <summary>
    /// Checks a call from a leader. The leader must be in this node's member list, unless the leader's list is newer. A
    /// node that has not been admitted has no list, and accepts any leader that addresses its incarnation.
    /// </summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION or INVALID_ARGUMENT, naming both sides.</exception>
    public PeerCaller RequireLeader(ServerCallContext context)
    {
        var caller = RequireMatchingIdentities(context);
        var members = local.Members;
        if (caller.MembersVersion < 0)
        {
            throw Refuse($"node {caller.From} ({caller.FromIncarnation:N}) is not admitted to the cluster and cannot lead it");
        }

        return caller.MembersVersion > members.Version
            || members.Count == 0
            || members.Find(caller.From)?.Incarnation == caller.FromIncarnation
            ? caller
            : throw Refuse(DescribeUnknown(caller));
    }

    /// <summary>Checks a call that changes nothing, and that a node may make before it is admitted.</summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION or INVALID_ARGUMENT, naming both sides.</exception>
    public void RequireSameDirectories(ServerCallContext context) => _ = RequireMatchingIdentities(context);

    private string ThisNode => $"node {local.Identity.NodeId} ({local.Identity.Incarnation:N})";

    private PeerCaller RequireMatchingIdentities(ServerCallContext context)
    {
        var caller = PeerMetadata.Read(context.RequestHeaders);
        if (context.GetHttpContext().Features.Get<AuthenticatedNode>() is { } authenticated && authenticated.NodeId != caller.From)
        {
            throw Refuse($"the caller says that it is node {caller.From}, but its certificate belongs to node {authenticated.NodeId}");
        }

        if (caller.Cluster != local.ClusterNumber)
        {
            throw Refuse($"{ThisNode} belongs to cluster {local.ClusterNumber}, but node {caller.From} is calling from cluster {caller.Cluster}");
        }

        if (caller.ClusterUid.Length > 0 && local.ClusterUid.Length > 0 && caller.ClusterUid != local.ClusterUid)
        {
            throw Refuse($"{ThisNode} belongs to cluster {local.ClusterUid}, but node {caller.From} is calling from cluster {caller.ClusterUid}");
        }

        if (caller.To != local.Identity.NodeId)
        {
            throw Refuse($"this is {ThisNode}, but calling node {caller.From} wants node {caller.To}: correct the addresses");
        }

        return caller.ToIncarnation == local.Identity.Incarnation ? caller : throw RefuseDirectory(
            $"this is {ThisNode}, but calling node {caller.From} knows it as {caller.ToIncarnation:N}: its data directory is " +
            $"not the one that was admitted. Restore that directory, or readmit node {local.Identity.NodeId} " +
            $"with incarnation {local.Identity.Incarnation:N}");
    }

    private string DescribeUnknown(PeerCaller caller) => local.Members.Find(caller.From) is { } known
        ? $"{ThisNode} knows node {caller.From} as {known.Incarnation:N}, not as {caller.FromIncarnation:N}: its data directory is " +
          $"not the one that was admitted. Restore that directory, or readmit node {caller.From} " +
          $"with incarnation {caller.FromIncarnation:N}"
        : $"node {caller.From} ({caller.FromIncarnation:N}) is not a member of the cluster that {ThisNode} knows";

    /// <summary>Whether a node refused a call because its data directory is not the one that the caller knows.</summary>
    public static bool IsDirectoryMismatch(RpcException refusal) =>
        refusal.Trailers.Get(OtherDirectoryKey) is not null
        || refusal.Status.Detail.Contains(OtherDirectoryText, StringComparison.Ordinal);

    private RpcException RefuseDirectory(string reason) =>
        new(Refuse(reason).Status, new Metadata { { OtherDirectoryKey, local.Identity.Incarnation.ToString("N") } });

    // A refused peer retries many times a second, so log a reason only if it differs from the previous one.
    private RpcException Refuse(string reason)
    {
        if (Interlocked.Exchange(ref lastRefusal, reason) != reason)
        {
            TransportLog.CallRefused(logger, reason);
        }

        return new RpcException(new Status(StatusCode.FailedPrecondition, reason));
    }
}
