using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Configures TLS on a listener. Each new connection gets the current certificate. On the Raft listener, the handshake
/// fails unless the client is a node of this cluster. The other listeners accept any handshake, so that a client can
/// still send a token or get a readable error.
/// </summary>
internal sealed class TlsListener(Credentials credentials, ListenerKind kind, RefusalLog refusals, TimeProvider time)
{
    /// <summary>TLS 1.2 and 1.3.</summary>
    public const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);

    /// <summary>Enables TLS on a listener.</summary>
    public void Secure(ListenOptions listener)
    {
        listener.Use(next => connection => PlainTextRefusal.ServeAsync(connection, HandshakeTimeout, () => refusals.PlainText(connection.RemoteEndPoint, kind), next));
        listener.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeTimeout,
            OnConnection = context => ValueTask.FromResult(ForConnection(context.Connection)),
        });
        listener.Use(next => connection =>
        {
            _ = AbortWhenSupersededAsync(connection);
            if (connection.Features.Get<CallerFeature>() is { AuthenticationResult.Identity: not null } caller)
            {
                _ = new ConnectionEnd(time).WatchAsync(connection, caller.NotAfter, abortsStreams: kind != ListenerKind.Peers);
            }

            return next(connection);
        });
    }

    // After the credentials change, a connection closes gracefully at its next call (see Callers). An idle connection
    // or an endless watch makes no further call, so it is aborted after a grace period.
    private async Task AbortWhenSupersededAsync(ConnectionContext connection)
    {
        try
        {
            var handshakeCredentials = connection.Features.Get<CallerFeature>()!.Credentials;
            await handshakeCredentials.Superseded.WaitAsync(connection.ConnectionClosed);
            await Task.Delay(GracePeriod, time, connection.ConnectionClosed);
            connection.Abort(new ConnectionAbortedException("the credentials that it was accepted with were replaced"));
        }
        catch (OperationCanceledException)
        {
            // The connection has already ended.
        }
    }

    private SslServerAuthenticationOptions ForConnection(ConnectionContext connection)
    {
        var credentialSet = credentials.Current;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = credentialSet.Tls.ServerContext,
            EnabledSslProtocols = Protocols,
            // Requests a certificate. The callback decides whether the certificate is mandatory.
            ClientCertificateRequired = true,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            // A resumed session would carry an identity that was checked against old credentials.
            AllowTlsResume = false,
            AllowRenegotiation = false,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                Admit(connection, certificate as X509Certificate2, chain, credentialSet),
        };
    }

    private bool Admit(ConnectionContext connection, X509Certificate2? certificate, X509Chain? chain, CredentialSet credentialSet)
    {
        var result = certificate is null
            ? AuthenticationResult.Anonymous
            : CertificateValidator.Validate(certificate, chain, credentialSet.Tls.Authorities, credentials.ClusterId, CertificateValidator.Client);
        var notAfter = certificate is null ? DateTimeOffset.MaxValue : new DateTimeOffset(certificate.NotAfter);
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

        refusals.Peer(
            connection.RemoteEndPoint,
            result.Identity is { } other ? $"{other} is not a node of this cluster" : result.Reason);
        return false;
    }
}
