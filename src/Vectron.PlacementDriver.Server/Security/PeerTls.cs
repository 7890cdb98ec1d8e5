using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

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
    public void ConfigureHandler(SocketsHttpHandler handler, ulong nodeId)
    {
        handler.SslOptions = new SslClientAuthenticationOptions
        {
            EnabledSslProtocols = TlsListener.Protocols,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            AllowTlsResume = false,
            AllowRenegotiation = false,
            LocalCertificateSelectionCallback = (_, _, _, _, _) => credentials.Current.Tls.Certificate,
            // Accept any certificate here, and check it right after the handshake, before any data is sent. If the
            // certificate were rejected here, the other side would never receive our certificate, and so could not log
            // what is wrong.
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        };
        handler.PlaintextStreamFilter = (context, _) =>
        {
            VerifyNodeIdentity(context.PlaintextStream as SslStream, nodeId);
            return ValueTask.FromResult(context.PlaintextStream);
        };
    }

    private void VerifyNodeIdentity(SslStream? stream, ulong nodeId)
    {
        var result = stream?.RemoteCertificate is X509Certificate2 certificate
            ? CertificateValidator.Validate(certificate, presentedChain: null, credentials.Current.Tls.Authorities, credentials.ClusterId, CertificateValidator.ServerAuthentication)
            : AuthenticationResult.Failure("it presents no certificate");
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
