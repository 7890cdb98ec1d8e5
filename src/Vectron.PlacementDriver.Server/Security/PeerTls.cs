using System.Globalization;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Shared;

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
    public void ConfigureHandler(SocketsHttpHandler handler, ulong nodeId) => TlsConnector.Attach(handler, async (stream, options, cancellationToken) =>
    {
        var tls = credentials.Current.Tls;
        var result = AuthenticationResult.Failure("it presents no certificate");
        options.ClientCertificateContext = tls.Context;

        // Refuse a certificate only after the handshake, before any data is sent. Otherwise the other side would never
        // receive our certificate, and so could not log what is wrong.
        options.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
        {
            if (certificate is X509Certificate2 presented)
            {
                result = CertificateValidator.Validate(presented, chain?.ChainPolicy.ExtraStore, tls.Authorities, credentials.ClusterId, CertificateValidator.ServerAuthentication);
            }

            return certificate is not null;
        };
        await stream.AuthenticateAsClientAsync(options, cancellationToken);
        RequireNode(result, nodeId);
    });

    private void RequireNode(AuthenticationResult result, ulong nodeId)
    {
        var expected = new Identity(Role.Peer, nodeId.ToString(CultureInfo.InvariantCulture));
        if (result.Identity == expected)
        {
            return;
        }

        var reason = result.Identity is { } other ? $"its certificate is for {other}, not for {expected}" : result.FailureReason;
        refusalLog.NodeRefused(nodeId, reason);
        throw new AuthenticationException($"node {nodeId} was refused: {reason}");
    }
}
