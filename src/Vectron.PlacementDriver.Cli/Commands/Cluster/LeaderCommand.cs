using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>leader</c> and <c>leader transfer</c>: shows the leader or transfers leadership.</summary>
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
        return new ChangeCommand.Result($"node {response.Value.LeaderNodeId} leads");
    }

    private static Command BuildTransfer() => new ChangeCommand
    {
        BuildRequests = ChangeCommand.SingleRequest(_ => new DryRunRequest { TransferLeadership = new TransferLeadershipRequest() }),
        Execute = TransferAsync,
    }.AttachTo(new Command("transfer", "Transfers leadership to another node, for example before maintenance of the current leader"));
}
