using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>can-stop WORKER...</c>: shows what would be lost if these workers stopped now.</summary>
internal static class CanStopCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var workers = new Argument<string[]>("worker")
        {
            Description = "The workers' ids, addresses or hosts",
            HelpName = WorkerReference.HelpName,
            Arity = ArgumentArity.ZeroOrMore,
        };
        var zone = new Option<string>("--zone") { Description = "All workers in this zone" };
        var command = new Command(
            "can-stop",
            "Checks whether workers can be stopped safely: quorum, redundancy, and space for their replicas")
        {
            workers, zone,
        };
        return command.WithReport(async (session, cancellationToken) =>
        {
            var request = new CanStopRequest
            {
                WorkerIds = { session.Get(workers) ?? [] },
                Zone = session.Get(zone) ?? "",
            };
            if (request.WorkerIds.Count == 0 && request.Zone.Length == 0)
            {
                throw new UsageException("specify the workers by their ids, or with --zone");
            }

            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            var response = await session.Admin.CanStopAsync(request, null, cancellationToken);
            return SentencesReport.Of(response.Value);
        });
    }
}
