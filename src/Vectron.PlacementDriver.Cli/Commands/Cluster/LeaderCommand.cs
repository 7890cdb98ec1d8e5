using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>leader</c> and <c>leader transfer [NODE]</c>: shows the leader or transfers leadership.</summary>
internal static class LeaderCommand
{
    // As the target of a transfer, this id lets the driver choose. It is the value of an omitted argument.
    private const ulong AnyNode = 0;

    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build()
    {
        var command = new Command("leader", "Shows the address of the leader") { BuildTransfer() };
        return command.WithReport(async (session, cancellationToken) =>
        {
            var response = await session.Client.GetLeaderAsync(new GetLeaderRequest(), null, cancellationToken);
            return new LeaderReport(response.Value.LeaderAddress);
        });
    }

    /// <summary>Transfers leadership for real, by sending the request inside <paramref name="change"/>.</summary>
    internal static async Task<ChangeCommand.Result> TransferAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var response = await session.Admin.TransferLeadershipAsync(change.TransferLeadership, null, cancellationToken);
        var targetId = change.TransferLeadership.NodeId;
        var leaderId = response.Value.LeaderNodeId;
        if (targetId == AnyNode || leaderId == targetId)
        {
            return new ChangeCommand.Result($"node {leaderId} leads")
            {
                Changed = response.Changed,
                AddFields = report => report with { LeaderNodeId = leaderId },
            };
        }

        var outcome = leaderId == 0 ? "the leader is not known yet" : $"node {leaderId} leads";
        throw new RefusedException($"node {targetId} did not win the election: {outcome}");
    }

    private static Command BuildTransfer()
    {
        var node = new Argument<ulong>("node")
        {
            Description = "The node that should lead (default: any other node)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command(
            "transfer", "Transfers leadership to another node, for example before maintenance of the current leader")
        {
            node,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session =>
            {
                // The driver cannot tell a typed 0 from an omitted argument.
                var isNodeGiven = session.ParseResult.GetResult(node) is { Tokens.Count: > 0 };
                if (isNodeGiven && session.Get(node) == AnyNode)
                {
                    throw new UsageException("node is 0, must be at least 1");
                }

                return new DryRunRequest { TransferLeadership = new() { NodeId = session.Get(node) } };
            }),
            Execute = TransferAsync,
        }.AttachTo(command);
    }
}
