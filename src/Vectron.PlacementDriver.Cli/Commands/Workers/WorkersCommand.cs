using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>workers</c>: lists the workers.</summary>
internal static class WorkersCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var wide = new Option<bool>("--wide") { Description = "Also show the raft address, the role and the load" };
        return new Command("workers", "Lists the workers: location, health, replicas, load") { wide }.WithReport(async (session, cancellationToken) =>
        {
            var scheduling = await session.Admin.GetSchedulingAsync(new GetSchedulingRequest(), null, cancellationToken);
            return WorkersReport.Of(await ClusterStateReader.FetchWithHealthAsync(session, cancellationToken), scheduling.Value) with { ShowAllColumns = session.Get(wide) };
        });
    }
}
