using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// TLS settings for the subcommands that connect to a node. These commands identify a node by the identity in its
/// certificate, not by its host name, because <c>healthcheck</c> connects to localhost, and <c>readmit</c> may connect
/// to any address of the leader.
/// </summary>
internal static class ClientTls
{
    /// <summary>A handler for connections to a node.</summary>
    /// <param name="authorities">File with the trusted authorities; null for plain text.</param>
    /// <param name="clusterId">The cluster that the node must belong to.</param>
    /// <param name="certificate">The client certificate to present; null for none.</param>
    /// <exception cref="CredentialException">The file cannot be used.</exception>
    public static SocketsHttpHandler Handler(string? authorities, ulong clusterId, X509Certificate2? certificate)
    {
        var handler = new SocketsHttpHandler { UseProxy = false };
        if (authorities is not null)
        {
            var trust = TrustedAuthorities.Load(authorities);
            handler.SslOptions = new SslClientAuthenticationOptions
            {
                EnabledSslProtocols = TlsListener.Protocols,
                CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
                ClientCertificates = certificate is null ? null : [certificate],
                RemoteCertificateValidationCallback = (_, presented, chain, _) => IsNode(presented, chain, trust, clusterId),
            };
        }

        return handler;
    }

    /// <summary>Prefixes an address with https if TLS is configured, and with http otherwise.</summary>
    public static string Url(string? authorities, string address) => $"{(authorities is null ? "http" : "https")}://{address}";

    /// <summary>Reads a token from a file and trims it; null if no file is given.</summary>
    /// <exception cref="CredentialException">The file cannot be read or is empty.</exception>
    public static string? ReadToken(string? file)
    {
        try
        {
            return file is null ? null
                : File.ReadAllText(file).Trim() is { Length: > 0 } token ? token
                : throw new CredentialException($"{file} (-{NodeSettings.TokenFile.Flag}) is empty");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CredentialException($"{file} (-{NodeSettings.TokenFile.Flag}) cannot be read: {exception.Message}", exception);
        }
    }

    private static bool IsNode(X509Certificate? certificate, X509Chain? chain, TrustedAuthorities trust, ulong clusterId)
    {
        var result = certificate is X509Certificate2 presented
            ? CertificateValidator.Validate(presented, chain, trust, clusterId, CertificateValidator.Server)
            : AuthenticationResult.Refused("it presents no certificate");
        return result.Identity switch
        {
            { Role: Role.Peer } => true,
            { } other => throw new AuthenticationException($"the server is not a node of this cluster: its certificate is for {other}"),
            null => throw new AuthenticationException($"the server is not a node of this cluster: {result.Reason}"),
        };
    }
}
