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

    private static readonly Option<bool> All = new("--all")
    {
        Description = "Also list former members. The JSON output always has them",
    };

    /// <summary>Builds the command and its subcommands. Listing the nodes works even without a leader.</summary>
    public static Command Build() => new Command("members", "Lists the driver's nodes: role, lag, clock, disk")
    {
        All, BuildAdd(), BuildRemove(), BuildReplace(), BuildReadmit(),
    }.WithReport(async (session, cancellationToken) =>
        MembersReport.Of(await session.FetchMembersAsync(cancellationToken), showsFormerMembers: session.Get(All)));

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
            DescribeIrreversibleEffects = (session, token) =>
                DescribeRemovalAsync(session, session.GetRequired(id), token),
            Execute = ExecuteAsync,
        }.AttachTo(command);
    }

    // "drain node 3" means a worker, so an operator may think that "delete node 3" does too.
    private static async Task<string?> DescribeRemovalAsync(
        Session session, ulong nodeId, CancellationToken cancellationToken)
    {
        if (session.Get(Confirmation.Yes))
        {
            return null;
        }

        var address = await FindAddressAsync(session, nodeId, cancellationToken);
        var place = string.IsNullOrEmpty(address) ? "" : $" at {address}";
        return $"The driver's node {nodeId}{place} will no longer be a member. It keeps its data directory, and can be "
            + "added again. To remove a worker instead, run 'vectron-pd worker remove'.";
    }

    private static async Task<string?> FindAddressAsync(
        Session session, ulong nodeId, CancellationToken cancellationToken)
    {
        try
        {
            var status = await session.FetchLocalNodesAsync(cancellationToken);
            var node = status.Nodes.FirstOrDefault(node => node.NodeId == nodeId);
            return node is { GrpcAddress.Length: > 0 } ? node.GrpcAddress : node?.RaftAddress;
        }
        catch (PlacementDriverException)
        {
            // The question is still asked. The removal itself then reports the failure.
            return null;
        }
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
            BuildRequests = (session, cancellationToken) => MemberReplacement.PlanAsync(
                session,
                session.GetRequired(oldNode),
                session.GetRequired(newNode),
                session.GetRequired(address),
                cancellationToken),
            DescribeIrreversibleEffects = (session, _) => Task.FromResult<string?>(
                $"Node {session.GetRequired(oldNode)} will no longer be a member "
                + $"once node {session.GetRequired(newNode)} is up to date."),
            GetDryRunNotes = (session, cancellationToken) => MemberReplacement.DescribeUncheckedStepsAsync(
                session, session.GetRequired(oldNode), cancellationToken),
            Execute = ExecuteAsync,
        }.AttachTo(command);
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
                RemindOfInitialMembers(session);
                return new ChangeCommand.Result(added.Value.Message) { Changed = added.Changed };
            case DryRunRequest.ChangeOneofCase.RemoveMember:
                var removed = await session.Admin.RemoveMemberAsync(change.RemoveMember, callOptions, cancellationToken);
                return new ChangeCommand.Result(removed.Value.Message) { Changed = removed.Changed };
            case DryRunRequest.ChangeOneofCase.TransferLeadership:
                // This is a step of 'members replace' if the old node is the leader.
                return await LeaderCommand.TransferAsync(session, change, cancellationToken);
            default:
                // The only other change that these commands build is a readmission.
                var request = change.ReadmitMember;
                var readmitted = await session.Admin.ReadmitMemberAsync(request, callOptions, cancellationToken);
                await WaitUntilServingAsync(session, request.NodeId, cancellationToken);
                var message = $"node {request.NodeId} is a member with incarnation {request.Incarnation}";
                return new ChangeCommand.Result(message) { Changed = readmitted.Changed };
        }
    }

    private static void RemindOfInitialMembers(Session session)
    {
        if (!session.IsJsonOutput)
        {
            Console.Out.WriteLine("Once all nodes are added, list all members in every node's -initial-members.\n"
                + "With its old list, a node that loses its data may found a second cluster.");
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
        var status = await session.FetchNodesAsync(cancellationToken);

        // Problem is empty if the node has answered, and WaitingFor is empty if it serves.
        return status.Nodes.Any(node => node.NodeId == nodeId && node is { Member: true, Problem: "", WaitingFor: "" });
    }

    public static DryRunRequest CreateAddRequest(ulong id, string address) =>
        new() { AddMember = new AddMemberRequest { NodeId = id, RaftAddress = address } };

    public static DryRunRequest CreateRemoveRequest(ulong id) => new()
    {
        RemoveMember = new RemoveMemberRequest { NodeId = id },
    };

    // A new node may need a while to catch up, so use a single attempt with a long default timeout. If there is no
    // leader, keep the normal timeout, so that the error is reported quickly.
    private static async Task<PlacementCallOptions> GetLongCallOptionsAsync(
        Session session, CancellationToken cancellationToken)
    {
        var status = await session.FetchLocalNodesAsync(cancellationToken);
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
