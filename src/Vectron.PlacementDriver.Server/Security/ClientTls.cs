using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// TLS settings for the subcommands that connect to a node. These commands identify a node by the identity in its
/// certificate, not by its host name, because <c>healthcheck</c> connects to localhost, and <c>readmit</c> may connect
/// to any address of the leader.
/// </summary>
internal static class ClientTls
{
    /// <summary>Creates an HTTP handler for connections to a node.</summary>
    /// <param name="authoritiesFile">The file of trusted certificate authorities; null to connect without TLS.</param>
    /// <param name="clusterId">The cluster that the node must belong to.</param>
    /// <param name="certificate">The client certificate to present, with its chain; null for none.</param>
    /// <param name="progress">Learns how far the connection gets.</param>
    /// <exception cref="CredentialException">The authorities file is unreadable or invalid.</exception>
    public static SocketsHttpHandler CreateHandler(
        string? authoritiesFile, ulong clusterId, SslStreamCertificateContext? certificate, ConnectionProgress progress)
    {
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (context, token) =>
                Dialer.DialAsync(context.DnsEndPoint, NameResolver.WithoutFallback, progress, token),
            PlaintextStreamFilter = progress.RecordConnectionAsync,
            UseProxy = false,
        };
        if (authoritiesFile is not null)
        {
            var trustedAuthorities = TrustedAuthorities.Load(authoritiesFile);
            handler.SslOptions = new SslClientAuthenticationOptions
            {
                EnabledSslProtocols = TlsConnector.Protocols,
                CertificateChainPolicy = TlsConnector.CreateOfflinePolicy(),
                ClientCertificateContext = certificate,
                RemoteCertificateValidationCallback = (_, presented, chain, _) =>
                    AcceptNodeOrThrow(presented, chain, trustedAuthorities, clusterId),
            };
        }

        return handler;
    }

    /// <summary>Prefixes an address with https if TLS is configured, and with http otherwise.</summary>
    public static string BuildUrl(string? authoritiesFile, string address) =>
        authoritiesFile is null ? $"http://{address}" : $"https://{address}";

    /// <summary>Reads a token from a file and trims it; null if no file is given.</summary>
    /// <exception cref="CredentialException">The file cannot be read or is empty.</exception>
    public static string? ReadToken(string? file)
    {
        if (file is null)
        {
            return null;
        }

        var token = CredentialException.Guard(
            () => FileSizeLimit.Token.ReadText(file).Trim(), (NodeSettings.TokenFile, file));
        return token.Length > 0
            ? token
            : throw new CredentialException($"{file} (-{NodeSettings.TokenFile.Flag}) is empty");
    }

    // An exception, unlike a result of false, tells the user why the certificate is refused.
    private static bool AcceptNodeOrThrow(
        X509Certificate? certificate, X509Chain? chain, TrustedAuthorities trustedAuthorities, ulong clusterId)
    {
        if (certificate is not X509Certificate2 presented)
        {
            throw CreateNotANodeException("it presents no certificate");
        }

        var presentedChain = chain?.ChainPolicy.ExtraStore;
        var result = CertificateValidator.Validate(
            presented, presentedChain, trustedAuthorities, clusterId, CertificateValidator.ServerAuthentication);
        if (result.Identity is null)
        {
            throw CreateNotANodeException(result.FailureReason);
        }

        if (result.Identity.Role != Role.Peer)
        {
            throw CreateNotANodeException($"its certificate is for {result.Identity}");
        }

        return true;
    }

    private static AuthenticationException CreateNotANodeException(string reason) =>
        new($"the server is not a node of this cluster: {reason}");
}
