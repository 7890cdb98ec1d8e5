using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>workers</c>: lists the workers.</summary>
internal static class WorkersCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var wide = new Option<bool>("--wide") { Description = "Also show the raft address, the role and the load" };
        var command = new Command("workers", "Lists the workers: location, health, replicas, load") { wide };
        return command.WithReport(async (session, cancellationToken) =>
        {
            var picture = await ClusterStateReader.FetchSummaryAsync(
                session, showsCollections: false, cancellationToken);
            var scheduling = await SchedulingReader.FetchWithTooLongListsAsync(session.Admin, null, cancellationToken);
            return WorkersReport.Of(picture, scheduling) with { ShowAllColumns = session.Get(wide) };
        });
    }
}
