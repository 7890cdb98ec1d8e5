using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Ends a TLS connection when the client's certificate expires, when its credential is revoked, or when new credentials
/// of this node supersede those of the handshake. This is needed because a certificate is validated only once.
/// </summary>
internal sealed class TlsConnectionLifetime(ListenerKind kind, RevocationMonitor revocations, TimeProvider time)
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan GraceAfterRevocation = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CloseDelay = TimeSpan.FromSeconds(1);

    private readonly ConnectionExpiryMonitor expiryMonitor = new(time);

    /// <summary>Serves a connection after its handshake.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var handshake = connection.Features.Get<TlsHandshakeResult>();
        var clientExpiry = FindClientCertificateExpiry(handshake);
        using var use = revocations.TrackConnection(handshake?.AuthenticationResult.Credential);
        connection.Features.Set(use);

        // These three tasks run in the background, and may end the connection while it is being served.
        _ = CloseWhenRevokedAsync(connection, use);
        if (clientExpiry is not null)
        {
            _ = expiryMonitor.MonitorAsync(connection, clientExpiry.Value);
        }

        if (handshake is not null)
        {
            _ = AbortWhenSupersededAsync(connection, handshake.Credentials);
        }

        await next(connection);

        // The last call has ended, but the socket stays open until this method returns.
        var servesGrpc = kind != ListenerKind.Http;
        if (servesGrpc)
        {
            await DelayCloseAfterRenewalAsync(connection, handshake, clientExpiry);
        }
    }

    // Returns null if the client has no valid certificate, or is another node. Connections between nodes outlive their
    // certificates, so that the cluster keeps its majority.
    private DateTimeOffset? FindClientCertificateExpiry(TlsHandshakeResult? handshake)
    {
        if (kind == ListenerKind.Peers || handshake is null)
        {
            return null;
        }

        var hasValidCertificate = handshake.AuthenticationResult.Identity is not null;
        return hasValidCertificate ? handshake.NotAfter : null;
    }

    // The graceful close lets a call that revokes its own caller get its answer.
    private async Task CloseWhenRevokedAsync(ConnectionContext connection, CredentialUse use)
    {
        try
        {
            await use.Revoked.WaitAsync(connection.ConnectionClosed);
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
            await Task.Delay(GraceAfterRevocation, time, connection.ConnectionClosed);
            connection.Abort(new ConnectionAbortedException("the client's credential has been revoked"));
        }
        catch (OperationCanceledException)
        {
            // The connection has already ended.
        }
    }

    // After the credentials change, a connection closes gracefully at its next call (see CallerAuthenticator). An
    // idle connection or a long-running watch makes no further call, so it is aborted after a grace period.
    private async Task AbortWhenSupersededAsync(ConnectionContext connection, CredentialSet handshakeCredentials)
    {
        try
        {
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

    // When either side renews its certificate, Kestrel sends GOAWAY and is ready to close the socket at once. The delay
    // lets the client close first, so that a call which it is just starting moves to a new connection and succeeds.
    private async Task DelayCloseAfterRenewalAsync(
        ConnectionContext connection, TlsHandshakeResult? handshake, DateTimeOffset? clientExpiry)
    {
        var hasNodeRenewed = handshake is { Credentials.Superseded.IsCompleted: true };
        var mustClientRenew = clientExpiry is not null && expiryMonitor.IsExpiring(clientExpiry.Value);
        if (hasNodeRenewed || mustClientRenew)
        {
            await Task.Delay(CloseDelay, time, connection.ConnectionClosed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
