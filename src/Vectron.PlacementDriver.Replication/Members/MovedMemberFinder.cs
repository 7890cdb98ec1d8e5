using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Finds members whose addresses have changed. If a member does not answer at its address in the member list, this
/// class tries its address in <c>-initial-members</c>. Only a leader can change the member list, so nodes that all got
/// new addresses could otherwise never elect a leader.
/// </summary>
/// <remarks>
/// <para>Raft is not affected: a member is its node id and incarnation, and every call checks both. Only the route to
/// it changes.</para>
/// <para>This node may itself only seem to have moved, and really run on a copy of a running node's data directory. So
/// each round also checks for that. On a copy it stops Raft, because the copy would vote as the original.</para>
/// </remarks>
internal sealed class MovedMemberFinder(
    RaftNode node, CopiedDirectoryDetector copyDetector, ReplicationOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>Searches periodically until the node stops or turns out to be a copy.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(options.Timings.ElectionTimeoutMin, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            // The check for a copy runs in parallel with the search for the other members.
            var isCopyTask = copyDetector.DetectAsync(cancellationToken);
            var hasAnyAddressChanged = await UpdateAllAddressesAsync(cancellationToken);
            if (await isCopyTask)
            {
                await node.Engine.StopAsync(CancellationToken.None);
                return;
            }

            if (hasAnyAddressChanged)
            {
                await node.Engine.SyncMembersAsync();
                node.PublishMembersIfNeeded();
            }
        }
    }

    private async Task<bool> UpdateAllAddressesAsync(CancellationToken cancellationToken)
    {
        var members = node.Local.Members.SortedMembers;
        var wasUpdated = await Task.WhenAll(members.Select(member => TryUpdateAddressAsync(member, cancellationToken)));
        return wasUpdated.Contains(true);
    }

    // Returns whether the address in use has changed. This node calls a member at its listed address, unless an earlier
    // search found it at its initial address. So finding the member at its listed address can be a change too.
    private async Task<bool> TryUpdateAddressAsync(PeerIdentity member, CancellationToken cancellationToken)
    {
        var initialMember = options.InitialMembers.FirstOrDefault(initial => initial.NodeId == member.NodeId);
        if (initialMember is null || initialMember.Address == member.Address)
        {
            // There is no other address to try.
            return false;
        }

        if (!ShouldSearchFor(member))
        {
            return false;
        }

        var found = await FindAtEitherAddressAsync(member, initialMember.Address, cancellationToken);
        if (found is null)
        {
            return false;
        }

        var addressInUse = node.Local.WithCurrentAddress(member).Address;
        if (found.Address == addressInUse)
        {
            return false;
        }

        TransportLog.MemberFound(logger, member.NodeId, found.Address);
        node.Local.RecordNewAddress(member, found.Address);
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

    // Returns the member with the address at which it answers, or null. The address in the member list is preferred.
    private async Task<PeerIdentity?> FindAtEitherAddressAsync(
        PeerIdentity member, PeerAddress initialAddress, CancellationToken cancellationToken)
    {
        var listedAddressCall = node.HelloClient.FindMemberAsync(member, member.Address, cancellationToken);
        var initialAddressCall = node.HelloClient.FindMemberAsync(member, initialAddress, cancellationToken);
        await Task.WhenAll(listedAddressCall, initialAddressCall);
        if (await listedAddressCall is not null)
        {
            return member;
        }

        // Reaching the member at the initial address is not enough: the member must also name that address as its own.
        var responder = await initialAddressCall;
        var claimsInitialAddress = responder is not null && responder.RaftAddress == initialAddress.ToString();
        return claimsInitialAddress ? member with { Address = initialAddress } : null;
    }
}
