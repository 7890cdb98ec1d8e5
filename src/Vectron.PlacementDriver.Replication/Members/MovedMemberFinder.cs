using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Finds members whose addresses have changed. If a member does not answer at its address in the member list, this
/// class tries its address in <c>-initial-members</c>. Only a leader can change the member list, so nodes that all got
/// new addresses could otherwise never elect a leader. If this node seems to have moved, this class also calls the
/// node's former address, because this process may be a copy of a node that still runs there.
/// </summary>
/// <remarks>
/// Raft is not affected: a member is its node id and incarnation, and every call checks both. Only the route to it changes.
/// </remarks>
internal sealed class MovedMemberFinder(RaftNode node, ReplicationOptions options, TimeProvider time, ILogger logger)
{
    // This node's former address, if this process itself has answered there. That address is not called again.
    private PeerAddress? ownAlias;

    /// <summary>
    /// Returns whether another process answers as this node at this node's former address. If so, this process runs on
    /// a copy of the data directory, and the method sets and logs <c>LocalPeer.CopyReason</c>.
    /// </summary>
    public async Task<bool> IsCopyAsync(CancellationToken cancellationToken)
    {
        var local = node.Local;
        if (local.FormerAddress is not { } former || former == ownAlias)
        {
            return false;
        }

        var other = await node.HelloClient.FindMemberAsync(local.Identity, former, cancellationToken);
        if (other is null)
        {
            return false;
        }

        if (other.RunId == local.RunId)
        {
            ownAlias = former;
            return false;
        }

        local.CopyReason = $"another process answers as node {options.NodeId} at its former address {former}, so the "
            + $"node at {options.Address} is a copy, and stays out of the cluster until it is restarted. "
            + "To move a node, stop it before you copy its data directory. "
            + "To rehearse, use a network that cannot reach the cluster, because a stopped original goes unnoticed";
        TransportLog.OriginalAnswers(logger, local.CopyReason);
        return true;
    }

    /// <summary>Checks periodically until the node stops or turns out to be a copy.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(options.Timings.ElectionTimeoutMin, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var isCopyTask = IsCopyAsync(cancellationToken);
            var changes = await Task.WhenAll(node.Local.Members.SortedMembers.Select(member => CheckAsync(member, cancellationToken)));
            if (await isCopyTask)
            {
                await node.Engine.StopAsync(CancellationToken.None);
                return;
            }

            if (changes.Contains(true))
            {
                await node.Engine.SyncMembersAsync();
                node.PublishMembersIfNeeded();
            }
        }
    }

    // Returns whether the address at which this node calls the member has changed.
    private async Task<bool> CheckAsync(PeerIdentity member, CancellationToken cancellationToken)
    {
        var address = options.InitialMembers.FirstOrDefault(initial => initial.NodeId == member.NodeId)?.Address ?? member.Address;
        if (address.Equals(member.Address) || !ShouldSearchFor(member))
        {
            return false;
        }

        var answers = await Task.WhenAll(
            node.HelloClient.FindMemberAsync(member, member.Address, cancellationToken),
            node.HelloClient.FindMemberAsync(member, address, cancellationToken));
        var isAtListedAddress = answers[0] is not null;
        var isAtInitialAddress = answers[1]?.RaftAddress == address.ToString();
        if (!isAtListedAddress && !isAtInitialAddress)
        {
            return false;
        }

        var current = isAtListedAddress ? member : member with { Address = address };
        if (current == node.Local.Locate(member))
        {
            return false;
        }

        TransportLog.MemberFound(logger, member.NodeId, current.Address);
        node.Local.RecordMove(member, current.Address);
        return true;
    }

    private bool ShouldSearchFor(PeerIdentity member)
    {
        var peer = node.Engine.Members.FirstOrDefault(known => known.Identity.MemberId == member.MemberId);
        if (peer is not { IsRemote: true })
        {
            return false;
        }

        if (node.Leader is null)
        {
            return true;
        }

        // While there is a leader, only the leader searches. The followers get the new addresses through the log.
        return node.IsLeader && !peer.IsResponding;
    }
}
