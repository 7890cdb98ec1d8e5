using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Ends a TLS connection when the client's certificate expires, or when new credentials of this node supersede those of
/// the handshake. This is needed because a certificate is validated only in the handshake.
/// </summary>
internal sealed class TlsConnectionLifetime(ListenerKind kind, TimeProvider time)
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(1);

    private readonly ConnectionExpiryMonitor expiryMonitor = new(time);

    /// <summary>Serves a connection after its handshake, whose result is in a <see cref="CallerFeature"/>.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var caller = connection.Features.Get<CallerFeature>();
        var clientExpiry = FindClientCertificateExpiry(caller);

        // These two tasks run in the background, and may end the connection while it is being served.
        if (clientExpiry is not null)
        {
            _ = expiryMonitor.MonitorAsync(connection, clientExpiry.Value);
        }

        _ = AbortWhenSupersededAsync(connection);
        await next(connection);

        var usesHttp2 = kind != ListenerKind.Http;
        if (usesHttp2)
        {
            await LingerAfterRenewalAsync(connection, caller, clientExpiry);
        }
    }

    // Returns null if the client has no valid certificate, or is another node. Connections between nodes outlive their
    // certificates, so that the cluster keeps its majority.
    private DateTimeOffset? FindClientCertificateExpiry(CallerFeature? caller)
    {
        if (kind == ListenerKind.Peers || caller is null)
        {
            return null;
        }

        var hasValidCertificate = caller.AuthenticationResult.Identity is not null;
        return hasValidCertificate ? caller.NotAfter : null;
    }

    // After the credentials change, a connection closes gracefully at its next call (see CallerAuthenticator). An
    // idle connection or a long-running watch makes no further call, so it is aborted after a grace period.
    private async Task AbortWhenSupersededAsync(ConnectionContext connection)
    {
        try
        {
            var handshakeCredentials = connection.Features.Get<CallerFeature>()!.Credentials;
            await handshakeCredentials.Superseded.WaitAsync(connection.ConnectionClosed);
            await Task.Delay(GracePeriod, time, connection.ConnectionClosed);
            connection.Abort(
                new ConnectionAbortedException("the node's credentials have been replaced since the handshake"));
        }
        catch (OperationCanceledException)
        {
            // The connection has already ended.
        }
    }

    // If the connection ends because either side renews its certificate, gives the client time to close first. Kestrel
    // would close the socket right after sending GOAWAY. A call that the client is just starting would then fail,
    // instead of moving to a new connection.
    private async Task LingerAfterRenewalAsync(
        ConnectionContext connection, CallerFeature? caller, DateTimeOffset? clientExpiry)
    {
        var hasNodeRenewed = caller is { Credentials.Superseded.IsCompleted: true };
        var mustClientRenew = clientExpiry is not null && expiryMonitor.IsExpiring(clientExpiry.Value);
        if (hasNodeRenewed || mustClientRenew)
        {
            await Task.Delay(LingerTime, time, connection.ConnectionClosed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
