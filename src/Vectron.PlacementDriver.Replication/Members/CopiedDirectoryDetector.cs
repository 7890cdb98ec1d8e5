using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Detects whether this node was copied instead of moved. If the member list has another address for this node than the
/// configured one, this class calls that former address to see whether the original still runs there.
/// </summary>
internal sealed class CopiedDirectoryDetector(RaftNode node, ReplicationOptions options, ILogger logger)
{
    // The former address, if it turned out to lead to this very process, as a second name of the same host does.
    // DetectAsync sets it, and does not call that address again.
    private PeerAddress? ownAlias;

    /// <summary>
    /// Returns whether another process answers as this node at this node's former address. If so, this process runs on
    /// a copy of the data directory, and the method sets and logs <c>LocalPeer.CopiedDirectoryReason</c>.
    /// </summary>
    public async Task<bool> DetectAsync(CancellationToken cancellationToken)
    {
        var local = node.Local;
        if (local.FormerAddress is not { } former)
        {
            return false;
        }

        if (former == ownAlias)
        {
            return false;
        }

        var other = await node.HelloClient.FindMemberAsync(local.Identity, former, cancellationToken);
        if (other is null)
        {
            return false;
        }

        var isThisProcess = other.RunId == local.RunId;
        if (isThisProcess)
        {
            ownAlias = former;
            return false;
        }

        local.CopiedDirectoryReason =
            $"another process answers as node {options.NodeId} at its former address {former}, so the "
            + $"node at {options.Address} is a copy, and stays out of the cluster until it is restarted. "
            + "To move a node, stop it before you copy its data directory. "
            + "To rehearse, use a network that cannot reach the cluster, because a stopped original goes unnoticed";
        TransportLog.OriginalAnswers(logger, local.CopiedDirectoryReason);
        return true;
    }
}
