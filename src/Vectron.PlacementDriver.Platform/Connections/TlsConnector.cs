using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>
/// Runs the TLS handshake with new options for each HTTP/2 connection. A handler's shared <c>SslOptions</c> are not
/// enough: they can either send intermediate certificates or pick up a renewed certificate, but not both.
/// </summary>
public static class TlsConnector
{
    /// <summary>TLS 1.2 and 1.3.</summary>
    public const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <summary>Adds the handshake to a handler that already has a connect callback.</summary>
    /// <param name="handler">A handler that has not sent a request yet.</param>
    /// <param name="authenticate">Adds the certificate and the validation to the options, and runs the handshake.</param>
    public static void Attach(
        SocketsHttpHandler handler,
        Func<SslStream, SslClientAuthenticationOptions, CancellationToken, Task> authenticate)
    {
        var connect = handler.ConnectCallback
            ?? throw new ArgumentException("the handler needs a connect callback", nameof(handler));
        handler.ConnectCallback = async (context, cancellationToken) =>
        {
            var plainStream = await connect(context, cancellationToken).ConfigureAwait(false);
            var stream = new SslStream(plainStream);
            try
            {
                var host = context.InitialRequestMessage.RequestUri!.IdnHost;
                await authenticate(stream, CreateOptions(host), cancellationToken).ConfigureAwait(false);
                return stream;
            }
            catch
            {
                await stream.DisposeAsync().ConfigureAwait(false);
                throw;
            }
        };
    }

    /// <summary>
    /// Creates a chain policy that trusts no authority yet and uses no network. Issuers such as Vault put URLs into
    /// their certificates, and a handshake must not wait for those.
    /// </summary>
    public static X509ChainPolicy CreateOfflinePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    private static SslClientAuthenticationOptions CreateOptions(string host) => new()
    {
        TargetHost = host,
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        EnabledSslProtocols = Protocols,
        CertificateChainPolicy = CreateOfflinePolicy(),
        AllowTlsResume = false,
        AllowRenegotiation = false,
    };
}
