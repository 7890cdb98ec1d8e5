using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary><c>route COLLECTION VECTOR</c>: shows which worker serves a vector.</summary>
internal static class RouteCommand
{
    // If a shard has no healthy replica, the driver answers UNAVAILABLE, so that gateways retry. A node that is not
    // serving returns the same status code, so this trailer tells the two cases apart.
    private const string NoReplicaTrailer = "vectron-no-replica";

    /// <summary>The vector's id, which may look like an option.</summary>
    public static Argument<string> VectorId { get; } = new("vector") { Description = "The vector's id" };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var collection = new Argument<string>("collection") { Description = "The collection" };
        return new Command("route", "Shows which worker serves a vector") { collection, VectorId }.WithReport(
            async (session, cancellationToken) =>
            {
                var request = new GetWorkerRequest
                {
                    Collection = session.GetRequired(collection),
                    VectorId = session.GetRequired(VectorId),
                };
                var route = await FetchRouteAsync(session, request, cancellationToken);
                return new RouteReport(request.Collection, request.VectorId, route.ShardId, route.ShardEpoch, route.GrpcAddress);
            });
    }

    private static async Task<GetWorkerResponse> FetchRouteAsync(
        Session session, GetWorkerRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return (await session.Client.GetWorkerAsync(request, null, cancellationToken)).Value;
        }
        catch (PlacementDriverException answer) when (MeansNoHealthyReplica(answer))
        {
            throw new RefusedException($"{answer.Detail}: run 'vectron-pd doctor' to see which workers are missing");
        }
    }

    private static bool MeansNoHealthyReplica(PlacementDriverException answer)
    {
        var hasTrailer = (answer.InnerException as RpcException)?.Trailers.Get(NoReplicaTrailer) is not null;
        return answer.StatusCode == StatusCode.Unavailable && hasTrailer;
    }
}
