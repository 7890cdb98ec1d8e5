using Grpc.Core;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>Keeps the answers that <c>-stale-routes</c> allows out of a history, because they are not linearizable.</summary>
internal static class StaleAnswers
{
    /// <summary>Whether a completed call says that its answer is stale.</summary>
    public static bool IsStale<T>(this AsyncUnaryCall<T> call) => call.GetTrailers().GetValue("vectron-stale") is not null;

    /// <summary>Returns the response, or fails like a refused call if it is stale. An error is returned as it is.</summary>
    public static async Task<T> RejectStaleAsync<T>(this AsyncUnaryCall<T> call)
    {
        var response = await call;
        return call.IsStale() ? throw new RpcException(new Status(StatusCode.Unavailable, "the answer is stale")) : response;
    }
}
