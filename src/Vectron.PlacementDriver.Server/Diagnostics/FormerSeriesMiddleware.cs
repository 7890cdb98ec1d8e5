using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Keeps the series of former peers out of <c>/metrics</c>. OpenTelemetry exports a replaced instrument one last time,
/// beside its successor, so the first scrape after a peer has left collects twice.
/// </summary>
internal sealed class FormerSeriesMiddleware
{
    /// <summary>How long the exporter repeats a response before it collects again.</summary>
    public const int CacheMilliseconds = 300;

    private static readonly TimeSpan CacheExpiry = TimeSpan.FromMilliseconds(CacheMilliseconds + 50);

    private volatile int discardedResetCount = ReplicationMetrics.ResetCount;

    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        var resetCount = ReplicationMetrics.ResetCount;
        if (resetCount != discardedResetCount)
        {
            // The exporter's cache expires by the system's clock.
            await Task.Delay(CacheExpiry, TimeProvider.System, context.RequestAborted);
            await next(new DefaultHttpContext { Request = { Method = HttpMethods.Get } });
            await Task.Delay(CacheExpiry, TimeProvider.System, context.RequestAborted);
            discardedResetCount = resetCount;
        }

        await next(context);
    }
}
