using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>members</c>: lists and changes the driver's own nodes.</summary>
internal static class MembersCommand
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Builds the command and its subcommands. Listing the nodes works even without a leader.</summary>
    public static Command Build() => new Command("members", "Lists the driver's nodes: role, lag, clock, disk")
    {
        Add(), Remove(), Replace(), Readmit(),
    }.Reports(async (session, cancellationToken) => MembersReport.Of((await session.Admin.GetClusterStatusAsync(
        new PlacementCallOptions { Consistency = Consistency.Local }, cancellationToken)).Value));

    private static Command Add()
    {
        var (id, address) = (NodeId("node", "The new node's -node-id"), RaftAddress());
        return new Change { BuildRequests = Change.SingleRequest(session => AddRequest(session.GetRequired(id), session.GetRequired(address))), Execute = ExecuteAsync }.AttachTo(
            new Command("add", "Adds a running node that has an empty data directory. The node becomes a voter after it catches up") { id, address });
    }

    private static Command Remove()
    {
        var id = NodeId("node", "The node to remove");
        return new Change
        {
            BuildRequests = Change.SingleRequest(session => RemoveRequest(session.GetRequired(id))),
            DescribeDestruction = (session, _) => Task.FromResult<string?>(
                $"Node {session.GetRequired(id)} will no longer be a member, and its data directory will be unusable."),
            Execute = ExecuteAsync,
        }.AttachTo(new Command("remove", "Removes a node, running or dead; refused when the others would have no majority") { id });
    }

    private static Command Replace()
    {
        var (old, id, address) = (NodeId("old", "The node to replace, running or dead"), NodeId("new", "The new node's -node-id"), RaftAddress());
        return new Change
        {
            BuildRequests = async (session, cancellationToken) =>
            {
                var (oldId, newId) = (session.GetRequired(old), session.GetRequired(id));
                var status = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
                ValidateReplacement(status, oldId, newId, session.GetRequired(address));
                var (add, remove) = (AddRequest(newId, session.GetRequired(address)), RemoveRequest(oldId));
                var transfer = new DryRunRequest { TransferLeadership = new TransferLeadershipRequest() };

                // The leader cannot remove itself, so it must transfer leadership first. A dry run therefore skips the
                // leader's removal. It also skips the transfer if the leader is the only member.
                return status.LeaderNodeId != oldId ? [add, remove]
                    : !session.Get(Change.DryRun) ? [add, transfer, remove]
                    : status.Nodes.Count(node => node.Member) == 1 ? [add]
                    : [add, transfer];
            },
            DescribeDestruction = (session, _) => Task.FromResult<string?>(
                $"Node {session.GetRequired(old)} will no longer be a member once node {session.GetRequired(id)} is up to date."),
            DryRunNotes = async (session, cancellationToken) => await IsLeaderAsync(session, session.GetRequired(old), cancellationToken)
                ? [$"node {session.GetRequired(old)} is the leader: it would transfer leadership and then be removed. A dry run can check the removal only after another node has become the leader"]
                : [],
            Execute = ExecuteAsync,
        }.AttachTo(new Command("replace", "Adds a new node and then removes the old node. If the old node is the leader, it transfers leadership first") { old, id, address });
    }

    private static async Task<bool> IsLeaderAsync(Session session, ulong nodeId, CancellationToken cancellationToken) =>
        (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value.LeaderNodeId == nodeId;

    // Validates both node ids before changing anything. Otherwise a typo in the old id would be found only after the
    // new node had been added. The new node may already be a member if an earlier replacement was interrupted, which
    // leaves an even number of members. That replacement is resumed.
    private static void ValidateReplacement(GetClusterStatusResponse status, ulong old, ulong id, string address)
    {
        var members = status.Nodes.Where(node => node.Member).ToArray();
        if (!members.Any(member => member.NodeId == old))
        {
            throw new NotFoundException(
                $"node {old} is not a member, and nothing was changed; the members are {string.Join(", ", members.Select(member => member.NodeId))}");
        }

        var existingMember = members.FirstOrDefault(member => member.NodeId == id);
        var isInterruptedReplacement = old != id && members.Length % 2 == 0
            && existingMember?.RaftAddress.Equals(address, StringComparison.OrdinalIgnoreCase) == true;
        if (existingMember is not null && !isInterruptedReplacement)
        {
            throw new UsageException(
                $"node {id} is already a member, and nothing was changed: a replacement needs a new id. To readmit a node that lost its directory, use members readmit. To remove a node, use members remove");
        }
    }

    private static Command Readmit()
    {
        var id = NodeId("node", "The node that lost its data directory");
        var incarnation = new Argument<string>("incarnation") { Description = "Incarnation of the node's new directory, as shown in the node's log" };
        return new Change
        {
            BuildRequests = Change.SingleRequest(session => new DryRunRequest
            {
                ReadmitMember = new ReadmitMemberRequest { NodeId = session.GetRequired(id), Incarnation = session.GetRequired(incarnation) },
            }),
            Execute = ExecuteAsync,
        }.AttachTo(new Command("readmit", "Readmits a node that lost its data directory") { id, incarnation });
    }

    private static async Task<Change.Done> ExecuteAsync(Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var limit = await LongCallOptionsAsync(session, cancellationToken);
        switch (change.ChangeCase)
        {
            case DryRunRequest.ChangeOneofCase.AddMember:
                var added = await session.Admin.AddMemberAsync(change.AddMember, limit, cancellationToken);
                await WaitUntilServingAsync(session, change.AddMember.NodeId, cancellationToken);
                return new Change.Done(added.Value.Message);
            case DryRunRequest.ChangeOneofCase.RemoveMember:
                var removed = await session.Admin.RemoveMemberAsync(change.RemoveMember, limit, cancellationToken);
                return new Change.Done(removed.Value.Message);
            case DryRunRequest.ChangeOneofCase.TransferLeadership:
                return await LeaderCommand.TransferAsync(session, change, cancellationToken);
            default:
                var request = change.ReadmitMember;
                await session.Admin.ReadmitMemberAsync(request, limit, cancellationToken);
                await WaitUntilServingAsync(session, request.NodeId, cancellationToken);
                return new Change.Done($"node {request.NodeId} is a member with incarnation {request.Incarnation}");
        }
    }

    // A node learns of its admission shortly after the commit, and reports "not a member" until then. The change has
    // already succeeded, so a timeout here is not an error.
    private static async Task WaitUntilServingAsync(Session session, ulong nodeId, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(session.Timeout);
        try
        {
            while (!(await session.Admin.GetClusterStatusAsync(null, limit.Token)).Value.Nodes
                .Any(node => node.NodeId == nodeId && node is { Member: true, Problem: "", WaitingFor: "" }))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), limit.Token);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or PlacementDriverException && !cancellationToken.IsCancellationRequested)
        {
            CommandOutput.Note($"node {nodeId} is not serving yet: see vectron-pd members");
        }
    }

    private static DryRunRequest AddRequest(ulong id, string address) =>
        new() { AddMember = new AddMemberRequest { NodeId = id, RaftAddress = address } };

    private static DryRunRequest RemoveRequest(ulong id) => new() { RemoveMember = new RemoveMemberRequest { NodeId = id } };

    // A new node may need a while to catch up, so use a single long attempt unless the operator sets --timeout. If
    // there is no leader, keep the normal timeout, so that the error is reported quickly.
    private static async Task<PlacementCallOptions> LongCallOptionsAsync(Session session, CancellationToken cancellationToken)
    {
        var local = new PlacementCallOptions { Consistency = Consistency.Local };
        var status = (await session.Admin.GetClusterStatusAsync(local, cancellationToken)).Value;
        var limit = status.LeaderNodeId == 0 ? session.Timeout : session.TimeoutOr(DefaultTimeout);
        return new PlacementCallOptions { Timeout = limit, AttemptTimeout = limit };
    }

    private static Argument<ulong> NodeId(string name, string description) => new(name) { Description = description };

    private static Argument<string> RaftAddress() =>
        new("address") { Description = "The new node's -advertise-raft-addr, host:port", HelpName = "host:port" };
}
