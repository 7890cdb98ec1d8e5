using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Refuses a gRPC call whose path is not exactly the method's name. ASP.NET Core routing ignores letter case and a
/// trailing slash. However, the audit log, the metrics and load shedding all need the exact name to identify a call.
/// </summary>
internal static class ExactMethodPathMiddleware
{
    /// <summary>Calls the next handler, or refuses the call. Runs between routing and the endpoints.</summary>
    public static Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var call = context.GetEndpoint()?.Metadata.GetMetadata<GrpcMethodMetadata>();
        if (call is null || IsExactPath(context, call.Method.FullName))
        {
            return next(context);
        }

        // The same status as for any unknown method.
        return RefusalResponse.WriteAsync(
            context, new Status(StatusCode.Unimplemented, $"unknown method: the path must be exactly {call.Method.FullName}"));
    }

    // Request.Path is decoded and omits the query string, so the raw target must match too.
    private static bool IsExactPath(HttpContext context, string name) =>
        context.Request.Path.Value == name
        && context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget == name;
}
