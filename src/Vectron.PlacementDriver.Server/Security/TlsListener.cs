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
internal sealed class TlsListener(Credentials credentials, ListenerKind kind, RefusalLog refusalLog, TimeProvider time)
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(1);

    /// <summary>Enables TLS on a listener.</summary>
    public void Configure(ListenOptions listener)
    {
        listener.Use(next => connection => PlainTextRefusal.InvokeAsync(connection, HandshakeTimeout, () => refusalLog.PlainText(connection.RemoteEndPoint, kind), next));
        listener.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = context => ValueTask.FromResult(CreateAuthenticationOptions(context.Connection)),
        });
        listener.Use(next => connection => ServeAsync(connection, next));
    }

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var caller = connection.Features.Get<CallerFeature>();

        // A client's connection ends when the client's certificate expires. Connections between nodes are exempt.
        var canExpire = kind != ListenerKind.Peers && caller?.AuthenticationResult.Identity is not null;
        var expiry = canExpire ? new ConnectionExpiryMonitor(time) : null;
        _ = expiry?.MonitorAsync(connection, caller!.NotAfter);
        _ = AbortWhenSupersededAsync(connection);
        await next(connection);
        if (kind == ListenerKind.Http)
        {
            return;
        }

        // If the connection ends because either side renews its certificate, give the client time to close first.
        // Kestrel would close the socket right after sending GOAWAY. A call that the client is just starting would then
        // fail, instead of moving to a new connection.
        var hasNodeRenewed = caller is { Credentials.Superseded.IsCompleted: true };
        if (hasNodeRenewed || expiry?.IsExpiring(caller!.NotAfter) == true)
        {
            await Task.Delay(LingerTime, time, connection.ConnectionClosed)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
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
                AuthenticateClient(connection, certificate as X509Certificate2, chain, credentialSet),
        };
    }

    private bool AuthenticateClient(ConnectionContext connection, X509Certificate2? certificate, X509Chain? chain, CredentialSet credentialSet)
    {
        var result = certificate is null
            ? AuthenticationResult.Anonymous
            : CertificateValidator.Validate(certificate, chain?.ChainPolicy.ExtraStore, credentialSet.Tls.Authorities, credentials.ClusterId, CertificateValidator.ClientAuthentication);

        // A connection between nodes stays usable after its certificate has expired. Otherwise a missed renewal could
        // leave the cluster without a majority.
        var notAfter = kind == ListenerKind.Peers ? DateTimeOffset.MaxValue : result.NotAfter;
        connection.Features.Set(new CallerFeature(result, credentialSet, notAfter));
        if (kind != ListenerKind.Peers)
        {
            return true;
        }

        if (result.Identity is { Role: Role.Peer } node && ulong.TryParse(node.Name, out var nodeId))
        {
            connection.Features.Set(new AuthenticatedNode(nodeId));
            return true;
        }

        refusalLog.PeerRefused(
            connection.RemoteEndPoint,
            result.Identity is { } other ? $"{other} is not a node of this cluster" : result.FailureReason);
        return false;
    }
}
