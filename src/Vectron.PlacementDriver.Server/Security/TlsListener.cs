using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Configures TLS on a listener. Each new connection gets the current certificate. On the Raft listener, the handshake
/// fails unless the client is a node of this cluster. The other listeners also complete the handshake for a client
/// without a valid certificate, so that the client can still send a token or get a readable error.
/// </summary>
internal sealed class TlsListener(
    Credentials credentials, ListenerKind kind, PlainTextChecks checks, RefusalLog refusalLog,
    ClientCertificateTracker certificates, RevocationMonitor revocations, TimeProvider time)
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Enables TLS on a listener.</summary>
    public void Configure(ListenOptions listener)
    {
        var lifetime = new TlsConnectionLifetime(kind, revocations, time);
        listener.Use(next => connection => RefusePlainTextAsync(connection, next));
        listener.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = context => ValueTask.FromResult(CreateAuthenticationOptions(context.Connection)),
        });
        listener.Use(next => connection => lifetime.ServeAsync(connection, next));
        listener.Use(next => connection => TrackCertificateAsync(connection, next));
    }

    private async Task TrackCertificateAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var result = connection.Features.Get<TlsHandshakeResult>()?.AuthenticationResult;
        using var tracking = result is { Identity: not null, Certificate: { } accepted }
            ? certificates.TrackConnection(accepted)
            : null;
        await next(connection);
    }

    private Task RefusePlainTextAsync(ConnectionContext connection, ConnectionDelegate next) =>
        PlainTextRefusal.InvokeAsync(
            connection,
            HandshakeTimeout,
            kind == ListenerKind.Http ? checks : null,
            onRefused: () => refusalLog.PlainText(connection.RemoteEndPoint, kind),
            next);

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
                StoreHandshakeResult(connection, result, credentialSet);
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

    private void StoreHandshakeResult(
        ConnectionContext connection, AuthenticationResult result, CredentialSet credentialSet)
    {
        // A connection between nodes stays usable after its certificate has expired. Otherwise a missed renewal could
        // leave the cluster without a majority.
        var notAfter = kind == ListenerKind.Peers ? DateTimeOffset.MaxValue : result.NotAfter;
        connection.Features.Set(new TlsHandshakeResult(result, credentialSet, notAfter));
    }

    private bool TryAcceptNode(ConnectionContext connection, AuthenticationResult result)
    {
        if (result.Identity is not { } identity)
        {
            refusalLog.IncomingPeerRefused(connection.RemoteEndPoint, result.FailureReason);
            return false;
        }

        if (identity.Role == Role.Peer && ulong.TryParse(identity.Name, out var nodeId))
        {
            connection.Features.Set(new AuthenticatedNode(nodeId));
            return true;
        }

        refusalLog.IncomingPeerRefused(connection.RemoteEndPoint, $"{identity} is not a node of this cluster");
        return false;
    }
}
