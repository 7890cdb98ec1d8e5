using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Mutual TLS for this node's connections to other nodes. Both sides must prove that they belong to this cluster.
/// </summary>
internal sealed class PeerTls(Credentials credentials, RefusalLog refusalLog)
{
    /// <summary>The earliest expiry time among the current certificate and its issuers.</summary>
    public DateTimeOffset CertificateExpiry => credentials.Current.Tls.CertificateExpiry;

    /// <summary>Configures a handler to accept only the certificate of one node.</summary>
    /// <param name="handler">A handler that has not sent a request yet.</param>
    /// <param name="nodeId">The node to connect to.</param>
    public void ConfigureHandler(SocketsHttpHandler handler, ulong nodeId) => TlsConnector.Attach(
        handler, (stream, options, cancellationToken) => HandshakeAsync(stream, options, nodeId, cancellationToken));

    private async Task HandshakeAsync(
        SslStream stream, SslClientAuthenticationOptions options, ulong nodeId, CancellationToken cancellationToken)
    {
        var tls = credentials.Current.Tls;
        var result = AuthenticationResult.Failure("it presents no certificate");
        options.ClientCertificateContext = tls.Context;

        // The callback accepts any certificate, and only records the result of its validation. If the handshake failed
        // here, the other side would never receive our certificate, and so could not log what is wrong.
        options.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
        {
            if (certificate is X509Certificate2 presented)
            {
                result = CertificateValidator.Validate(
                    presented,
                    presentedChain: chain?.ChainPolicy.ExtraStore,
                    tls.Authorities,
                    credentials.ClusterId,
                    CertificateValidator.ServerAuthentication);
            }

            return certificate is not null;
        };
        await stream.AuthenticateAsClientAsync(options, cancellationToken);

        // A wrong certificate is refused now, before any data is sent.
        RequireNode(result, nodeId);
    }

    private void RequireNode(AuthenticationResult result, ulong nodeId)
    {
        var expected = new Identity(Role.Peer, nodeId.ToString(CultureInfo.InvariantCulture));
        if (result.Identity == expected)
        {
            return;
        }

        var reason = result.Identity is null
            ? result.FailureReason
            : $"its certificate is for {result.Identity}, not for {expected}";
        refusalLog.OutgoingPeerRefused(nodeId, reason);
        throw new AuthenticationException($"node {nodeId} was refused: {reason}");
    }
}
