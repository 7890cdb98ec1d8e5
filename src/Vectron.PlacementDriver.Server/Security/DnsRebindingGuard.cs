using System.Collections.Frozen;
using System.Net;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Prevents DNS rebinding attacks on an HTTP listener without TLS. In such an attack, a web page points its own host
/// name to the node's address, so that the browser lets the page read from the node. The page's requests still carry
/// that host name in the Host header. This guard therefore refuses every name that a foreign site could have.
/// </summary>
/// <remarks>The listener's address does not matter, because Docker and tunnels forward loopback ports to any.</remarks>
internal sealed class DnsRebindingGuard(PlacementDriverOptions options)
{
    private readonly FrozenSet<string> ownHosts = options.HttpHosts
        .Concat([options.GrpcAdvertised.Host, options.RaftAdvertised.Host])
        .Concat(options.HttpListen is { } listener ? [listener.Host] : [])
        .Select(host => host.TrimEnd('.'))
        .ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Calls the next handler, or refuses the request.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // Request.Host would decode an international name, but the settings have its ASCII form.
        var host = new HostString(context.Request.Headers.Host.ToString()).Host.TrimEnd('.');
        if (IsAllowedHost(host) || IsHealthCheck(context.Request.Path))
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            "without TLS, this node does not answer under this name: use its IP address or its advertised host, "
            + $"or add the name to -{NodeSettings.HttpHosts.Flag}\n");
    }

    // Load balancers send any name with their checks.
    private static bool IsHealthCheck(PathString path) =>
        path.StartsWithSegments("/healthz", StringComparison.OrdinalIgnoreCase)
        || path.StartsWithSegments("/readyz", StringComparison.OrdinalIgnoreCase);

    // Nobody can register a name without a dot. That includes the empty one, which no browser sends.
    private bool IsAllowedHost(string host) =>
        !host.Contains('.', StringComparison.Ordinal) || IPAddress.TryParse(host, out _) || ownHosts.Contains(host);
}
