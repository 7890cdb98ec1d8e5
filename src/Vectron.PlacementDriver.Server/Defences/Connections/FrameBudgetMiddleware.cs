using PlacementService = Vectron.PlacementDriver.Protocol.V1.PlacementService;

namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>Records answered calls in the <see cref="FrameBudget"/> of their connection.</summary>
/// <remarks>
/// <see cref="Rpc.Calls.RpcInterceptor"/> records calls too, so there are three groups:
/// <list type="bullet">
/// <item>Calls to PlacementService are left to the interceptor, which already runs code when they end.</item>
/// <item>Calls that bypass the interceptor, such as health checks, are recorded only here.</item>
/// <item>Unary admin calls are recorded twice. The budget then refills faster, but keeps its upper limit.</item>
/// </list>
/// </remarks>
internal static class FrameBudgetMiddleware
{
    private static readonly PathString PlacementPath = "/" + PlacementService.Descriptor.FullName;

    /// <summary>Calls the next handler, and then records the call unless it belongs to PlacementService.</summary>
    public static Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var isPlacementCall = context.Request.Path.StartsWithSegments(PlacementPath, StringComparison.Ordinal);
        return isPlacementCall ? next(context) : InvokeAndRecordAsync(context, next);
    }

    private static async Task InvokeAndRecordAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        context.Features.Get<FrameBudget>()?.RecordAnsweredCall();
    }
}
