using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>members</c>: lists and changes the driver's own nodes.</summary>
internal static class MembersCommand
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Builds the command and its subcommands. Listing the nodes works even without a leader.</summary>
    public static Command Build() => new Command("members", "Lists the driver's nodes: role, lag, clock, disk")
    {
        BuildAdd(), BuildRemove(), BuildReplace(), BuildReadmit(),
    }.WithReport(async (session, cancellationToken) => MembersReport.Of((await session.Admin.GetClusterStatusAsync(
        new PlacementCallOptions { Consistency = Consistency.Local }, cancellationToken)).Value));

    private static Command BuildAdd()
    {
        var (id, address) = (CreateNodeIdArgument("node", "The new node's -node-id"), CreateRaftAddressArgument());
        return new ChangeCommand { BuildRequests = ChangeCommand.SingleRequest(session => CreateAddRequest(session.GetRequired(id), session.GetRequired(address))), Execute = ExecuteAsync }.AttachTo(
            new Command("add", "Adds a running node that has an empty data directory. The node becomes a voter after it catches up") { id, address });
    }

    private static Command BuildRemove()
    {
        var id = CreateNodeIdArgument("node", "The node to remove");
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => CreateRemoveRequest(session.GetRequired(id))),
            DescribeIrreversibleEffects = (session, _) => Task.FromResult<string?>(
                $"Node {session.GetRequired(id)} will no longer be a member. It keeps its data directory, and can be added again."),
            Execute = ExecuteAsync,
        }.AttachTo(new Command("remove", "Removes a running or dead node, unless the remaining nodes would have no majority") { id });
    }

    private static Command BuildReplace()
    {
        var (oldNode, newNode, address) = (CreateNodeIdArgument("old", "The node to replace, running or dead"), CreateNodeIdArgument("new", "The new node's -node-id"), CreateRaftAddressArgument());
        return new ChangeCommand
        {
            BuildRequests = async (session, cancellationToken) =>
            {
                var (oldId, newId) = (session.GetRequired(oldNode), session.GetRequired(newNode));
                var status = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
                ValidateReplacement(status, oldId, newId, session.GetRequired(address));
                var (add, remove) = (CreateAddRequest(newId, session.GetRequired(address)), CreateRemoveRequest(oldId));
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

                // In a dry run, the old node remains the leader, so its removal cannot be checked. If it is the only
                // member, the transfer cannot be checked either.
                var isOnlyMember = status.Nodes.Count(node => node.Member) == 1;
                return isOnlyMember ? [add] : [add, transfer];
            },
            DescribeIrreversibleEffects = (session, _) => Task.FromResult<string?>(
                $"Node {session.GetRequired(oldNode)} will no longer be a member once node {session.GetRequired(newNode)} is up to date."),
            GetDryRunNotes = async (session, cancellationToken) => await IsLeaderAsync(session, session.GetRequired(oldNode), cancellationToken)
                ? [$"node {session.GetRequired(oldNode)} is the leader: it would transfer leadership and then be removed. A dry run can check the removal only after another node has become the leader"]
                : [],
            Execute = ExecuteAsync,
        }.AttachTo(new Command("replace", "Adds a new node and then removes the old node. If the old node is the leader, it transfers leadership first") { oldNode, newNode, address });
    }

    private static async Task<bool> IsLeaderAsync(Session session, ulong nodeId, CancellationToken cancellationToken) =>
        (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value.LeaderNodeId == nodeId;

    // Validates both node ids before changing anything. Otherwise a typo in the old id would be found only after the
    // new node had been added.
    private static void ValidateReplacement(GetClusterStatusResponse status, ulong oldId, ulong newId, string address)
    {
        var members = status.Nodes.Where(node => node.Member).ToArray();
        if (!members.Any(member => member.NodeId == oldId))
        {
            throw new NotFoundException(
                $"node {oldId} is not a member, and nothing was changed; the members are {string.Join(", ", members.Select(member => member.NodeId))}");
        }

        var existingMember = members.FirstOrDefault(member => member.NodeId == newId);

        // An interrupted replacement leaves both nodes as members, which makes the number of members even. In that
        // case, the command resumes the replacement.
        var isInterruptedReplacement = oldId != newId && members.Length % 2 == 0
            && existingMember?.RaftAddress.Equals(address, StringComparison.OrdinalIgnoreCase) == true;
        if (existingMember is not null && !isInterruptedReplacement)
        {
            throw new UsageException(
                $"node {newId} is already a member, and nothing was changed: a replacement needs a new id. To readmit a node that lost its directory, run 'vectron-pd members readmit'. To remove a node, run 'vectron-pd members remove'");
        }
    }

    private static Command BuildReadmit()
    {
        var id = CreateNodeIdArgument("node", "The node that lost its data directory");
        var incarnation = new Argument<string>("incarnation") { Description = "Incarnation (random id) of the node's new data directory, as shown in the node's log" };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                ReadmitMember = new ReadmitMemberRequest { NodeId = session.GetRequired(id), Incarnation = session.GetRequired(incarnation) },
            }),
            Execute = ExecuteAsync,
        }.AttachTo(new Command("readmit", "Readmits a node that lost its data directory") { id, incarnation });
    }

    private static async Task<ChangeCommand.Result> ExecuteAsync(Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var callOptions = await GetLongCallOptionsAsync(session, cancellationToken);
        switch (change.ChangeCase)
        {
            case DryRunRequest.ChangeOneofCase.AddMember:
                var added = await session.Admin.AddMemberAsync(change.AddMember, callOptions, cancellationToken);
                await WaitUntilServingAsync(session, change.AddMember.NodeId, cancellationToken);
                return new ChangeCommand.Result(added.Value.Message);
            case DryRunRequest.ChangeOneofCase.RemoveMember:
                var removed = await session.Admin.RemoveMemberAsync(change.RemoveMember, callOptions, cancellationToken);
                return new ChangeCommand.Result(removed.Value.Message);
            case DryRunRequest.ChangeOneofCase.TransferLeadership:
                return await LeaderCommand.TransferAsync(session, change, cancellationToken);
            default:
                var request = change.ReadmitMember;
                await session.Admin.ReadmitMemberAsync(request, callOptions, cancellationToken);
                await WaitUntilServingAsync(session, request.NodeId, cancellationToken);
                return new ChangeCommand.Result($"node {request.NodeId} is a member with incarnation {request.Incarnation}");
        }
    }

    // A node finds out that it is a member shortly after the change is committed, and reports "not a member" until
    // then. The change has already succeeded, so a timeout here is not an error.
    private static async Task WaitUntilServingAsync(Session session, ulong nodeId, CancellationToken cancellationToken)
    {
        using var timeoutSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeoutSource.CancelAfter(session.Timeout);
        try
        {
            while (!await IsServingAsync(session, nodeId, timeoutSource.Token))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), timeoutSource.Token);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or PlacementDriverException && !cancellationToken.IsCancellationRequested)
        {
            CommandOutput.WriteNote($"node {nodeId} is not serving yet: see 'vectron-pd members'");
        }
    }

    private static async Task<bool> IsServingAsync(Session session, ulong nodeId, CancellationToken cancellationToken)
    {
        var status = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
        return status.Nodes.Any(node => node.NodeId == nodeId && node is { Member: true, Problem: "", WaitingFor: "" });
    }

    private static DryRunRequest CreateAddRequest(ulong id, string address) =>
        new() { AddMember = new AddMemberRequest { NodeId = id, RaftAddress = address } };

    private static DryRunRequest CreateRemoveRequest(ulong id) => new() { RemoveMember = new RemoveMemberRequest { NodeId = id } };

    // A new node may need a while to catch up, so use a single attempt with a long default timeout. If there is no
    // leader, keep the normal timeout, so that the error is reported quickly.
    private static async Task<PlacementCallOptions> GetLongCallOptionsAsync(Session session, CancellationToken cancellationToken)
    {
        var localReadOptions = new PlacementCallOptions { Consistency = Consistency.Local };
        var status = (await session.Admin.GetClusterStatusAsync(localReadOptions, cancellationToken)).Value;
        var timeout = status.LeaderNodeId == 0 ? session.Timeout : session.GetTimeoutOrDefault(CatchUpTimeout);
        return new PlacementCallOptions { Timeout = timeout, AttemptTimeout = timeout };
    }

    private static Argument<ulong> CreateNodeIdArgument(string name, string description) => new(name) { Description = description };

    private static Argument<string> CreateRaftAddressArgument() =>
        new("address") { Description = "The new node's -advertise-raft-addr, host:port", HelpName = "host:port" };
}
