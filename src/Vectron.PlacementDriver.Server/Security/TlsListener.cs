using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Configures TLS on a listener. Each new connection gets the current certificate. On the Raft listener, the handshake
/// fails unless the client is a node of this cluster. The other listeners also complete the handshake for a client
/// without a valid certificate, so that the client can still send a token or get a readable error.
/// </summary>
/// <remarks>
/// A certificate is validated only in the handshake. So this class also ends a connection after the node's credentials
/// have changed or, except between nodes, when the client's certificate expires.
/// </remarks>
internal sealed class TlsListener(Credentials credentials, ListenerKind kind, RefusalLog refusalLog, TimeProvider time)
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(1);

    private readonly ConnectionExpiryMonitor expiryMonitor = new(time);

    /// <summary>Enables TLS on a listener.</summary>
    public void Configure(ListenOptions listener)
    {
        listener.Use(next => connection => RefusePlainTextAsync(connection, next));
        listener.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = context => ValueTask.FromResult(CreateAuthenticationOptions(context.Connection)),
        });
        listener.Use(next => connection => ServeAsync(connection, next));
    }

    private Task RefusePlainTextAsync(ConnectionContext connection, ConnectionDelegate next) =>
        PlainTextRefusal.InvokeAsync(
            connection, HandshakeTimeout, onRefused: () => refusalLog.PlainText(connection.RemoteEndPoint, kind), next);

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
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

    // A client's connection ends when the client's certificate expires. Returns null if the connection has no such end.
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
            connection.Abort(new ConnectionAbortedException("the node's credentials have been replaced since the handshake"));
        }
        catch (OperationCanceledException)
        {
            // The connection has already ended.
        }
    }

    private SslServerAuthenticationOptions CreateAuthenticationOptions(ConnectionContext connection)
    {
        var credentialSet = credentials.Current;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = credentialSet.Tls.Context,
            EnabledSslProtocols = TlsConnector.Protocols,
            // This only requests a certificate. The callback decides whether the certificate is mandatory.
            ClientCertificateRequired = true,
            CertificateChainPolicy = TlsConnector.CreateOfflinePolicy(),
            // A resumed session would carry an identity that was checked against old credentials.
            AllowTlsResume = false,
            AllowRenegotiation = false,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            {
                var result = ValidateClientCertificate(certificate, chain, credentialSet);
                StoreCaller(connection, result, credentialSet);
                if (kind == ListenerKind.Peers)
                {
                    return TryAcceptNode(connection, result);
                }

                return true;
            },
        };
    }

    private AuthenticationResult ValidateClientCertificate(
        X509Certificate? certificate, X509Chain? chain, CredentialSet credentialSet)
    {
        if (certificate is not X509Certificate2 presented)
        {
            return AuthenticationResult.Anonymous;
        }

        return CertificateValidator.Validate(
            presented,
            presentedChain: chain?.ChainPolicy.ExtraStore,
            credentialSet.Tls.Authorities,
            credentials.ClusterId,
            CertificateValidator.ClientAuthentication);
    }

    private void StoreCaller(ConnectionContext connection, AuthenticationResult result, CredentialSet credentialSet)
    {
        // A connection between nodes stays usable after its certificate has expired. Otherwise a missed renewal could
        // leave the cluster without a majority.
        var notAfter = kind == ListenerKind.Peers ? DateTimeOffset.MaxValue : result.NotAfter;
        connection.Features.Set(new CallerFeature(result, credentialSet, notAfter));
    }

    private bool TryAcceptNode(ConnectionContext connection, AuthenticationResult result)
    {
        if (result.Identity is not { } identity)
        {
            refusalLog.PeerRefused(connection.RemoteEndPoint, result.FailureReason);
            return false;
        }

        if (identity.Role == Role.Peer && ulong.TryParse(identity.Name, out var nodeId))
        {
            connection.Features.Set(new AuthenticatedNode(nodeId));
            return true;
        }

        refusalLog.PeerRefused(connection.RemoteEndPoint, $"{identity} is not a node of this cluster");
        return false;
    }
}
