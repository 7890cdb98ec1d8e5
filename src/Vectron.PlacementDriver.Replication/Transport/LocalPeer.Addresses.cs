using System.Collections.Concurrent;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Remembers the new addresses of other members until the member list has them.</summary>
internal sealed partial class LocalPeer
{
    // The members that answer at another address than the member list gives, by node id.
    private readonly ConcurrentDictionary<ulong, MovedMember> movedMembers = new();

    /// <summary>Records that a member answers at another address than the listed one.</summary>
    public void RecordNewAddress(PeerIdentity member, PeerAddress address) =>
        movedMembers[member.NodeId] = new MovedMember(ListedAs: member, NewAddress: address);

    /// <summary>Returns an entry of the member list with the member's latest known address.</summary>
    public PeerIdentity WithCurrentAddress(PeerIdentity member)
    {
        // A member id consists of the node id and the incarnation, without the address.
        var isThisNode = member.MemberId == Identity.MemberId;
        if (isThisNode)
        {
            return Identity;
        }

        if (!movedMembers.TryGetValue(member.NodeId, out var moved))
        {
            return member;
        }

        // A recorded address is outdated once the member's entry in the list has changed.
        var isListingUnchanged = moved.ListedAs == member;
        return isListingUnchanged ? member with { Address = moved.NewAddress } : member;
    }

    /// <summary>
    /// Forgets each address from <see cref="RecordNewAddress"/> whose member has since been changed in the member list
    /// or removed from it.
    /// </summary>
    public void ForgetOutdatedAddresses(MemberConfiguration list)
    {
        foreach (var (nodeId, moved) in movedMembers)
        {
            if (list.Find(nodeId) != moved.ListedAs)
            {
                // Remove exactly this pair, so that an address that was recorded meanwhile stays.
                _ = movedMembers.TryRemove(KeyValuePair.Create(nodeId, moved));
            }
        }
    }

    private readonly record struct MovedMember(PeerIdentity ListedAs, PeerAddress NewAddress);
}
