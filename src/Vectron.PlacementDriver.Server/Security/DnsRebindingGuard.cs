using System.Net;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Prevents DNS rebinding attacks on a node that listens on loopback without TLS. In such an attack, a web page points
/// its own host name to 127.0.0.1, so that the browser lets the page read from the node. The page's requests still
/// carry that host name in the Host header. This guard therefore refuses a request if its Host header names anything
/// other than localhost or an IP address.
/// </summary>
internal static class DnsRebindingGuard
{
    /// <summary>Calls the next handler, or refuses the request.</summary>
    public static Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (IsAllowedHost(context.Request.Host.Host))
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            "without TLS, a node on loopback answers only requests that are addressed to localhost or an IP address\n");
    }

    private static bool IsAllowedHost(string host)
    {
        // A request without a host is harmless: it cannot come from a browser, which always sends the Host header.
        if (host.Length == 0)
        {
            return true;
        }

        var isLocalhost = host.TrimEnd('.').Equals("localhost", StringComparison.OrdinalIgnoreCase);
        return isLocalhost || IPAddress.TryParse(host, out _);
    }
}
