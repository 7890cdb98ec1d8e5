using System.Net;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Server.Defences.Rates;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Readiness;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Answers <c>/healthz</c> and <c>/readyz</c> in plain text on an HTTP listener with TLS, so that a proxy's check needs
/// no handshake. The caller is anonymous, whatever it sends.
/// </summary>
/// <remarks>
/// A plain-text connection must never reach the HTTP server: the code behind it takes a missing handshake to mean that
/// TLS is off, and would accept a token. So this class reads the request and composes the response itself.
/// </remarks>
internal sealed class PlainTextChecks(
    ReadinessChecker readiness, StaleReads staleReads, CallerRateLimiter rateLimits, SecurityMetrics metrics,
    LimitRefusalTracker refusals, PlacementDriverOptions options)
{
    /// <summary>Reads one HTTP/1 request and returns the response; null if the request is not a health check.</summary>
    public async ValueTask<byte[]?> FindResponseAsync(ConnectionContext connection, CancellationToken cancellationToken)
    {
        if (await CheckRequest.ReadAsync(connection.Transport.Input, cancellationToken) is not { } request)
        {
            return null;
        }

        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        if (!rateLimits.TryAcquire(identity: null, address, allowsAnonymous: true))
        {
            metrics.RecordRefusal(StatusCode.ResourceExhausted);
            refusals.Record(CallerRateLimiter.GetLimit(identity: null), caller: null, address);
            return FormatResponse(request, "429 Too Many Requests", CallerRateLimiter.DescribeRefusal(identity: null));
        }

        if (IntendedNode.IsOther(request.NamedNodes, options.GrpcAdvertised))
        {
            return FormatResponse(request, "503 Service Unavailable", IntendedNode.RefusalText);
        }

        if (request.AsksForStaleRoutes && staleReads.IsUnavailable)
        {
            return FormatResponse(request, "503 Service Unavailable", HealthSetup.NoStaleRoutesText);
        }

        if (!request.AsksForReadiness)
        {
            return FormatResponse(request, "200 OK", HealthSetup.AliveText);
        }

        return await readiness.FindFailureWithSharedReadAsync(cancellationToken) is { } failure
            ? FormatResponse(request, "503 Service Unavailable", failure.PublicReason)
            : FormatResponse(request, "200 OK", HealthSetup.ReadyText);
    }

    private static byte[] FormatResponse(CheckRequest request, string status, string text)
    {
        var body = text + "\n";
        var head = $"HTTP/1.1 {status}\r\nConnection: close\r\nContent-Type: text/plain; charset=utf-8\r\n"
            + $"Content-Length: {Encoding.UTF8.GetByteCount(body)}\r\n\r\n";
        return Encoding.UTF8.GetBytes(request.WantsBody ? head + body : head);
    }
}
