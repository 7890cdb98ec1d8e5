using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>leader</c> and <c>leader transfer [NODE]</c>: shows the leader or transfers leadership.</summary>
internal static class LeaderCommand
{
    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() => new Command("leader", "Shows the address of the leader") { BuildTransfer() }.WithReport(
        async (session, cancellationToken) => new MessageReport((await session.Client.GetLeaderAsync(
            new GetLeaderRequest(), null, cancellationToken)).Value.LeaderAddress));

    /// <summary>Transfers leadership to another node.</summary>
    internal static async Task<ChangeCommand.Result> TransferAsync(Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var response = await session.Admin.TransferLeadershipAsync(change.TransferLeadership, null, cancellationToken);
        var (targetId, leaderId) = (change.TransferLeadership.NodeId, response.Value.LeaderNodeId);

        // The target is 0 if the operator named no node. Any leader is then a success.
        if (targetId == 0 || leaderId == targetId)
        {
            return new ChangeCommand.Result($"node {leaderId} leads");
        }

        var outcome = leaderId == 0 ? "the leader is not known yet" : $"node {leaderId} leads";
        throw new RefusedException($"node {targetId} did not win the election: {outcome}");
    }

    private static Command BuildTransfer()
    {
        var node = new Argument<ulong>("node") { Description = "The node that should lead (default: any other node)", Arity = ArgumentArity.ZeroOrOne };
        return new ChangeCommand
        {
            BuildRequests = async (session, cancellationToken) =>
            {
                if (session.ParseResult.GetResult(node) is { Tokens.Count: > 0 })
                {
                    await CheckTargetAsync(session, session.Get(node), cancellationToken);
                }

                return [new DryRunRequest { TransferLeadership = new TransferLeadershipRequest { NodeId = session.Get(node) } }];
            },
            Execute = TransferAsync,
        }.AttachTo(new Command("transfer", "Transfers leadership to another node, for example before maintenance of the current leader") { node });
    }

    // The driver takes 0 as "any node", and a leader older than 1.0.0 ignores the target. Both would choose a node
    // that the operator did not ask for.
    private static async Task CheckTargetAsync(Session session, ulong nodeId, CancellationToken cancellationToken)
    {
        if (nodeId == 0)
        {
            throw new UsageException("node is 0, must be at least 1");
        }

        var status = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
        var leader = status.Nodes.FirstOrDefault(node => node.NodeId == status.LeaderNodeId);
        if (leader is not null && leader.Version.StartsWith("0.", StringComparison.Ordinal))
        {
            throw new RefusedException($"node {leader.NodeId} leads with version {leader.Version}, which chooses its successor itself: upgrade it, or name no node");
        }
    }
}
