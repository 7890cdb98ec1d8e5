using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>Plans the steps of <c>members replace</c>.</summary>
internal static class MemberReplacement
{
    /// <summary>Returns the changes to make, in order. A dry run gets only those that the driver can check.</summary>
    public static async Task<ImmutableArray<DryRunRequest>> PlanAsync(
        Session session, ulong oldId, ulong newId, string address, CancellationToken cancellationToken)
    {
        var status = await session.FetchNodesAsync(cancellationToken);
        ValidateReplacement(status, oldId, newId, address);
        var add = MembersCommand.CreateAddRequest(newId, address);
        var remove = MembersCommand.CreateRemoveRequest(oldId);
        if (status.LeaderNodeId != oldId)
        {
            return [add, remove];
        }

        // The leader cannot remove itself, so it must transfer leadership first.
        var transfer = new DryRunRequest { TransferLeadership = new TransferLeadershipRequest() };
        if (!session.Get(ChangeCommand.DryRun))
        {
            return [add, transfer, remove];
        }

        // In a dry run, the old node remains the leader, so its removal cannot be checked. If it is the only member,
        // the transfer cannot be checked either.
        var isOnlyMember = status.Nodes.Count(node => node.Member) == 1;
        return isOnlyMember ? [add] : [add, transfer];
    }

    /// <summary>Returns notes about the changes that a dry run leaves out.</summary>
    public static async Task<ImmutableArray<string>> DescribeUncheckedStepsAsync(
        Session session, ulong oldId, CancellationToken cancellationToken)
    {
        var status = await session.FetchNodesAsync(cancellationToken);
        if (status.LeaderNodeId != oldId)
        {
            return [];
        }

        var note = $"node {oldId} is the leader: it would transfer leadership and then be removed. "
            + "A dry run can check the removal only after another node has become the leader";
        return [note];
    }

    // Validates both node ids before changing anything. Otherwise a typo in the old id would be found only after the
    // new node had been added.
    private static void ValidateReplacement(GetClusterStatusResponse status, ulong oldId, ulong newId, string address)
    {
        var members = status.Nodes.Where(node => node.Member).ToArray();
        if (!members.Any(member => member.NodeId == oldId))
        {
            var memberIds = string.Join(", ", members.Select(member => member.NodeId));
            throw new NotFoundException(
                $"node {oldId} is not a member, and nothing was changed; the members are {memberIds}");
        }

        var memberWithNewId = members.FirstOrDefault(member => member.NodeId == newId);
        if (memberWithNewId is null)
        {
            return;
        }

        // An interrupted replacement may be resumed. It has left both nodes as members, so the usual odd number of
        // members has become even.
        var hasExtraMember = members.Length % 2 == 0;
        var hasSameAddress = memberWithNewId.RaftAddress.Equals(address, StringComparison.OrdinalIgnoreCase);
        var isInterruptedReplacement = oldId != newId && hasExtraMember && hasSameAddress;
        if (!isInterruptedReplacement)
        {
            throw new UsageException(
                $"node {newId} is already a member, and nothing was changed: a replacement needs a new id. "
                + "To readmit a node that lost its directory, run 'vectron-pd members readmit'. "
                + "To remove a node, run 'vectron-pd members remove'");
        }
    }
}
