using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary><c>route COLLECTION VECTOR</c>: shows which worker serves a vector.</summary>
internal static class RouteCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var collection = new Argument<string>("collection") { Description = "The collection" };
        var vector = new Argument<string>("vector") { Description = "The vector's id" };
        return new Command("route", "Shows which worker serves a vector") { collection, vector }.WithReport(
            async (session, cancellationToken) =>
            {
                var request = new GetWorkerRequest { Collection = session.GetRequired(collection), VectorId = session.GetRequired(vector) };
                var response = await session.Client.GetWorkerAsync(request, null, cancellationToken);
                return new RouteReport(
                    request.Collection, request.VectorId, response.Value.ShardId, response.Value.ShardEpoch, response.Value.GrpcAddress);
            });
    }
}
