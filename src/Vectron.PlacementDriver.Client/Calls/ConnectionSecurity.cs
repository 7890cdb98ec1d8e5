using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>
/// Sets up TLS and bearer tokens for a client's connections. The certificate, key and token files may be replaced at
/// run time.
/// </summary>
internal sealed class ConnectionSecurity(ClientSecurity security, TimeProvider time)
{
    private const string ServerAuthenticationOid = "1.3.6.1.5.5.7.3.1";

    private static readonly TimeSpan TokenCacheDuration = TimeSpan.FromSeconds(5);

    // Guards the fields below.
    private readonly Lock sync = new();

    // The certificate that LoadCertificate last read without an error.
    private SslStreamCertificateContext? lastGoodCertificate;

    // The token that GetToken last read, and when. The token is null before the first read.
    private string? cachedToken;
    private long tokenReadTimestamp;

    /// <summary>Creates the credentials that are sent with each call. Returns null without a token.</summary>
    public ChannelCredentials? CreateCredentials()
    {
        if (security.TokenFile is null)
        {
            return null;
        }

        var bearerToken = CallCredentials.FromInterceptor((_, metadata) =>
        {
            metadata.Add("authorization", $"Bearer {GetToken()}");
            return Task.CompletedTask;
        });
        return ChannelCredentials.Create(ChannelCredentials.SecureSsl, bearerToken);
    }

    /// <summary>Configures a handler to present the client's certificate and verify the driver's certificate.</summary>
    public void ConfigureTls(SocketsHttpHandler handler) => TlsConnector.Attach(handler, AuthenticateAsync);

    /// <summary>Reads all files once, so that errors are reported before the first call.</summary>
    /// <exception cref="ArgumentException">A file cannot be used. The message names the file.</exception>
    public void ValidateFiles()
    {
        try
        {
            InputFile.ThrowIfMistaken(nameof(security.CaFile), security.CaFile);
            InputFile.ThrowIfMistaken(nameof(security.CertificateFile), security.CertificateFile);
            InputFile.ThrowIfMistaken(nameof(security.KeyFile), security.KeyFile);
            InputFile.ThrowIfMistaken(nameof(security.TokenFile), security.TokenFile);
            _ = PemFile.ReadAuthorities(security.CaFile);
            _ = LoadCertificate();
            if (security.TokenFile is not null)
            {
                _ = GetToken();
            }
        }
        catch (Exception exception) when (PemFile.IsFileFault(exception))
        {
            throw new ArgumentException(exception.Message, exception);
        }
    }

    private X509Chain CreateTrustChain()
    {
        var chain = new X509Chain { ChainPolicy = TlsConnector.CreateOfflinePolicy() };
        chain.ChainPolicy.CustomTrustStore.AddRange(PemFile.ReadAuthorities(security.CaFile));
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthenticationOid));
        return chain;
    }

    private string GetToken()
    {
        lock (sync)
        {
            if (cachedToken is null || time.GetElapsedTime(tokenReadTimestamp) > TokenCacheDuration)
            {
                cachedToken = ReadTokenFile();
                tokenReadTimestamp = time.GetTimestamp();
            }

            return cachedToken;
        }
    }

    private string ReadTokenFile()
    {
        var content = FileSizeLimit.Token.ReadText(security.TokenFile!).Trim();
        var isVisibleAscii = content.All(character => character is > ' ' and <= '~');
        if (content.Length == 0 || !isVisibleAscii)
        {
            throw new IOException($"{security.TokenFile} must hold one token: "
                + "visible ASCII characters, without spaces or line breaks inside");
        }

        return content;
    }

    // Runs for each new connection, so that a replaced certificate takes effect.
    private Task AuthenticateAsync(
        SslStream stream, SslClientAuthenticationOptions options, CancellationToken cancellationToken)
    {
        options.ClientCertificateContext = LoadCertificate();
        options.RemoteCertificateValidationCallback =
            (_, presented, chain, errors) => AcceptDriverCertificateOrThrow(presented, chain, errors);
        return stream.AuthenticateAsClientAsync(options, cancellationToken);
    }

    private SslStreamCertificateContext? LoadCertificate()
    {
        if (security.CertificateFile is null)
        {
            return null;
        }

        lock (sync)
        {
            try
            {
                lastGoodCertificate = PemFile.ReadContext(
                    security.CertificateFile, security.KeyFile!, PemFile.ReadAuthorities(security.CaFile));
            }
            catch (Exception exception) when (lastGoodCertificate is not null && PemFile.IsFileFault(exception))
            {
                // The files may be in the middle of their replacement. The next connection reads them again.
            }

            return lastGoodCertificate;
        }
    }

    // Throws instead of returning false, so that the failed call can report the reason.
    private bool AcceptDriverCertificateOrThrow(X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors)
    {
        var isMissing = errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable);
        if (presented is not X509Certificate2 driverCertificate || isMissing)
        {
            throw new AuthenticationException("the driver presents no certificate");
        }

        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            throw new AuthenticationException($"the driver's certificate \"{driverCertificate.Subject}\" does not match the host name");
        }

        using var trustChain = CreateTrustChain();
        if (chain is not null)
        {
            // The handshake's chain has the intermediate certificates that the driver sent.
            trustChain.ChainPolicy.ExtraStore.AddRange(chain.ChainPolicy.ExtraStore);
        }

        if (trustChain.Build(driverCertificate))
        {
            return true;
        }

        var reasons = string.Join("; ", trustChain.ChainStatus.Select(status => status.StatusInformation.Trim()));
        throw new AuthenticationException(
            $"the driver's certificate \"{driverCertificate.Subject}\" is not accepted: {reasons}");
    }
}
