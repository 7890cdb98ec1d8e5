using System.Net;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Protects a node that listens on loopback without TLS from DNS rebinding. In that attack, a web page points its own
/// host name to 127.0.0.1, so that the browser lets the page read from the node. Such requests still carry the page's
/// host name in the Host header, so only requests to localhost or an IP address are served.
/// </summary>
internal static class DnsRebindingGuard
{
    /// <summary>Calls the next handler, or refuses the request.</summary>
    public static Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // Browsers always send the Host header, so an empty host is harmless.
        var host = context.Request.Host.Host;
        if (host.Length == 0 || host.TrimEnd('.').Equals("localhost", StringComparison.OrdinalIgnoreCase) || IPAddress.TryParse(host, out _))
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            "without TLS, a node on loopback answers only requests that are addressed to localhost or an IP address\n");
    }
}
