using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>members</c>: lists and changes the driver's own nodes.</summary>
/// <remarks>
/// Despite its name, a <see cref="DryRunRequest"/> describes real changes too. <see cref="ChangeCommand"/> has the
/// driver check it in a dry run, and passes it to <see cref="ExecuteAsync"/> to make the change.
/// </remarks>
internal static class MembersCommand
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Builds the command and its subcommands. Listing the nodes works even without a leader.</summary>
    public static Command Build() => new Command("members", "Lists the driver's nodes: role, lag, clock, disk")
    {
        BuildAdd(), BuildRemove(), BuildReplace(), BuildReadmit(),
    }.WithReport(async (session, cancellationToken) =>
        MembersReport.Of(await session.FetchLocalStatusAsync(cancellationToken)));

    private static Command BuildAdd()
    {
        var id = CreateNodeIdArgument("node", "The new node's -node-id");
        var address = CreateRaftAddressArgument();
        var command = new Command(
            "add", "Adds a running node that has an empty data directory. The node becomes a voter after it catches up")
        {
            id, address,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(
                session => CreateAddRequest(session.GetRequired(id), session.GetRequired(address))),
            Execute = ExecuteAsync,
        }.AttachTo(command);
    }

    private static Command BuildRemove()
    {
        var id = CreateNodeIdArgument("node", "The node to remove");
        var command = new Command(
            "remove", "Removes a running or dead node, unless the remaining nodes would have no majority")
        {
            id,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => CreateRemoveRequest(session.GetRequired(id))),
            DescribeIrreversibleEffects = (session, _) => Task.FromResult<string?>(
                $"Node {session.GetRequired(id)} will no longer be a member. It keeps its data directory, and can be added again."),
            Execute = ExecuteAsync,
        }.AttachTo(command);
    }

    private static Command BuildReplace()
    {
        var oldNode = CreateNodeIdArgument("old", "The node to replace, running or dead");
        var newNode = CreateNodeIdArgument("new", "The new node's -node-id");
        var address = CreateRaftAddressArgument();
        var command = new Command(
            "replace",
            "Adds a new node and then removes the old node. If the old node is the leader, it "
            + "transfers leadership first")
        {
            oldNode, newNode, address,
        };
        return new ChangeCommand
        {
            BuildRequests = (session, cancellationToken) => PlanReplacementAsync(
                session,
                session.GetRequired(oldNode),
                session.GetRequired(newNode),
                session.GetRequired(address),
                cancellationToken),
            DescribeIrreversibleEffects = (session, _) => Task.FromResult<string?>(
                $"Node {session.GetRequired(oldNode)} will no longer be a member "
                + $"once node {session.GetRequired(newNode)} is up to date."),
            GetDryRunNotes = (session, cancellationToken) =>
                DescribeUncheckedStepsAsync(session, session.GetRequired(oldNode), cancellationToken),
            Execute = ExecuteAsync,
        }.AttachTo(command);
    }

    private static async Task<ImmutableArray<DryRunRequest>> PlanReplacementAsync(
        Session session, ulong oldId, ulong newId, string address, CancellationToken cancellationToken)
    {
        var status = await session.FetchStatusAsync(cancellationToken);
        ValidateReplacement(status, oldId, newId, address);
        var add = CreateAddRequest(newId, address);
        var remove = CreateRemoveRequest(oldId);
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

    private static async Task<ImmutableArray<string>> DescribeUncheckedStepsAsync(
        Session session, ulong oldId, CancellationToken cancellationToken)
    {
        var status = await session.FetchStatusAsync(cancellationToken);
        if (status.LeaderNodeId != oldId)
        {
            return [];
        }

        var note = $"node {oldId} is the leader: it would transfer leadership and then be removed. "
            + "A dry run can check the removal only after another node has become the leader";
        return [note];
    }

    private static Command BuildReadmit()
    {
        var id = CreateNodeIdArgument("node", "The node that lost its data directory");
        var incarnation = new Argument<string>("incarnation")
        {
            Description = "Incarnation (random id) of the node's new data directory, as shown in the node's log",
        };
        var command = new Command("readmit", "Readmits a node that lost its data directory") { id, incarnation };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                ReadmitMember = new ReadmitMemberRequest
                {
                    NodeId = session.GetRequired(id),
                    Incarnation = session.GetRequired(incarnation),
                },
            }),
            Execute = ExecuteAsync,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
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
                // The only other change that these commands build is a readmission.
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
        catch (Exception failure) when (
            (failure is OperationCanceledException or PlacementDriverException)
            && !cancellationToken.IsCancellationRequested)
        {
            CommandOutput.WriteNote($"node {nodeId} is not serving yet: see 'vectron-pd members'");
        }
    }

    private static async Task<bool> IsServingAsync(Session session, ulong nodeId, CancellationToken cancellationToken)
    {
        var status = await session.FetchStatusAsync(cancellationToken);

        // Problem is empty if the node has answered, and WaitingFor is empty if it serves.
        return status.Nodes.Any(node => node.NodeId == nodeId && node is { Member: true, Problem: "", WaitingFor: "" });
    }

    private static DryRunRequest CreateAddRequest(ulong id, string address) =>
        new() { AddMember = new AddMemberRequest { NodeId = id, RaftAddress = address } };

    private static DryRunRequest CreateRemoveRequest(ulong id) => new()
    {
        RemoveMember = new RemoveMemberRequest { NodeId = id },
    };

    // A new node may need a while to catch up, so use a single attempt with a long default timeout. If there is no
    // leader, keep the normal timeout, so that the error is reported quickly.
    private static async Task<PlacementCallOptions> GetLongCallOptionsAsync(
        Session session, CancellationToken cancellationToken)
    {
        var status = await session.FetchLocalStatusAsync(cancellationToken);
        var hasLeader = status.LeaderNodeId != 0;
        var timeout = hasLeader ? session.GetTimeoutOrDefault(CatchUpTimeout) : session.Timeout;
        return new PlacementCallOptions { Timeout = timeout, AttemptTimeout = timeout };
    }

    private static Argument<ulong> CreateNodeIdArgument(string name, string description) => new(name)
    {
        Description = description,
    };

    private static Argument<string> CreateRaftAddressArgument() =>
        new("address") { Description = "The new node's -advertise-raft-addr, host:port", HelpName = "host:port" };
}
