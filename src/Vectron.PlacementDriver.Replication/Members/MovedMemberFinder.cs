using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Looks for members at the addresses in <c>-initial-members</c> if they have left those in the member list. Only a
/// leader can change that list, so nodes that all got new addresses could otherwise never elect one.
/// </summary>
/// <remarks>
/// Raft is not affected: a member is its node id and incarnation, and every call checks both. Only the route to it changes.
/// </remarks>
internal sealed class MovedMemberFinder(RaftNode node, ReplicationOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>Checks periodically until the node stops.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(options.Timings.ElectionTimeoutMin, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var changes = await Task.WhenAll(node.Local.Members.SortedMembers.Select(member => CheckAsync(member, cancellationToken)));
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
        if (address.Equals(member.Address) || !IsMissed(member))
        {
            return false;
        }

        var answers = await Task.WhenAll(AskAsync(member, member.Address, cancellationToken), AskAsync(member, address, cancellationToken));
        var current = answers[0] is not null ? member
            : answers[1]?.RaftAddress == address.ToString() ? member with { Address = address }
            : null;
        if (current is null || current == node.Local.Locate(member))
        {
            return false;
        }

        TransportLog.MemberFound(logger, member.NodeId, current.Address);
        node.Local.RecordMove(member, current.Address);
        return true;
    }

    // A follower need not look, because its leader publishes the addresses that it finds.
    private bool IsMissed(PeerIdentity member) =>
        node.Engine.Members.FirstOrDefault(peer => peer.Identity.MemberId == member.MemberId) is { IsRemote: true } peer
        && (node.Leader is null || (node.IsLeader && !peer.IsResponding));

    // Returns null unless this very member answers.
    private async Task<NodeIdentity?> AskAsync(PeerIdentity member, PeerAddress address, CancellationToken cancellationToken)
    {
        try
        {
            var other = (await node.HelloClient.SendHelloAsync(member.NodeId, address, isEmpty: false, cancellationToken)).Receiver;
            return other?.Incarnation == member.Incarnation.ToString("N") ? other : null;
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
