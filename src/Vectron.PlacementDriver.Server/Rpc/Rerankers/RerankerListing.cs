using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Rerankers;

/// <summary>Builds the response to ListRerankers.</summary>
internal static class RerankerListing
{
    /// <summary>
    /// Lists every reranker sorted by id. Omits the metadata if the response would be too large for clients.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="maxBytes">The largest message that clients accept.</param>
    public static ListRerankersResponse Of(PlacementSnapshot snapshot, int maxBytes = WorkerListing.MaxResponseBytes)
    {
        var response = new ListRerankersResponse();
        response.Rerankers.AddRange(snapshot.Rerankers.Values.Select(Describe));
        if (response.CalculateSize() > maxBytes)
        {
            foreach (var reranker in response.Rerankers)
            {
                reranker.Metadata.Clear();
            }
        }

        return response;
    }

    private static RerankerInfo Describe(Reranker reranker)
    {
        var info = new RerankerInfo
        {
            RerankerId = reranker.Id.ToString(CultureInfo.InvariantCulture),
            GrpcAddress = reranker.GrpcAddress,
            LastHeartbeat = reranker.LastHeartbeatUnixMs / 1000,
            Healthy = reranker.Healthy,
        };
        AddMetadata("capabilities", string.Join(',', reranker.Capabilities));
        AddMetadata("rack", reranker.Location.Rack);
        AddMetadata("zone", reranker.Location.Zone);
        AddMetadata("region", reranker.Location.Region);
        return info;

        void AddMetadata(string key, string value)
        {
            if (value.Length > 0)
            {
                info.Metadata.Add(key, value);
            }
        }
    }
}
