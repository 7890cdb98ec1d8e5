using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>
/// Sets up TLS and bearer tokens for a client's connections. The certificate, key and token files may be replaced at
/// run time.
/// </summary>
internal sealed class ConnectionSecurity(ClientSecurity security, TimeProvider time)
{
    private const string ServerAuthenticationOid = "1.3.6.1.5.5.7.3.1";

    private static readonly TimeSpan TokenCacheDuration = TimeSpan.FromSeconds(5);

    private readonly Lock sync = new();
    private SslStreamCertificateContext? certificate;
    private string token = "";
    private long tokenReadTimestamp;

    /// <summary>The credentials sent with each call; null without a token.</summary>
    public ChannelCredentials? Credentials => security.TokenFile is null ? null : ChannelCredentials.Create(
        ChannelCredentials.SecureSsl,
        CallCredentials.FromInterceptor((_, metadata) =>
        {
            metadata.Add("authorization", $"Bearer {GetToken()}");
            return Task.CompletedTask;
        }));

    /// <summary>Configures a handler to present the client's certificate and verify the driver's certificate.</summary>
    public void ConfigureTls(SocketsHttpHandler handler) => TlsConnector.Attach(handler, (stream, options, cancellationToken) =>
    {
        options.ClientCertificateContext = LoadCertificate();
        options.RemoteCertificateValidationCallback = (_, presented, chain, errors) => VerifyDriverCertificate(presented, chain, errors);
        return stream.AuthenticateAsClientAsync(options, cancellationToken);
    });

    /// <summary>Reads all files once, so that errors are reported before the first call.</summary>
    /// <exception cref="ArgumentException">A file cannot be used. The message names the file.</exception>
    public void ValidateFiles()
    {
        using var chain = ReadOrThrow(CreateTrustChain, $"{security.CaFile} does not hold certificates in PEM form");
        if (chain.ChainPolicy.CustomTrustStore.Count == 0)
        {
            throw new ArgumentException($"{security.CaFile} holds no certificate in PEM form");
        }

        if (!chain.ChainPolicy.CustomTrustStore.Any(IsSelfSigned))
        {
            throw new ArgumentException($"{security.CaFile} holds no self-signed certificate: add the root authority to it");
        }

        _ = ReadOrThrow(LoadCertificate, $"{security.KeyFile} does not hold the unencrypted private key of {security.CertificateFile}");
        if (security.TokenFile is not null)
        {
            _ = ReadOrThrow(GetToken, $"{security.TokenFile} does not hold a valid token");
        }
    }

    private static bool IsSelfSigned(X509Certificate2 authority) =>
        authority.SubjectName.RawData.AsSpan().SequenceEqual(authority.IssuerName.RawData);

    // I/O errors already name the file. Parse errors do not, so add the file name to their message.
    private static T ReadOrThrow<T>(Func<T> read, string parseErrorMessage)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ArgumentException(exception.Message, exception);
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new ArgumentException($"{parseErrorMessage}: {exception.Message}", exception);
        }
    }

    private string GetToken()
    {
        lock (sync)
        {
            if (token.Length == 0 || time.GetElapsedTime(tokenReadTimestamp) > TokenCacheDuration)
            {
                var content = File.ReadAllText(security.TokenFile!).Trim();
                var isOneToken = content.Length > 0 && content.All(character => character is > ' ' and <= '~');
                if (!isOneToken)
                {
                    throw new IOException($"{security.TokenFile} must hold one token: "
                        + "visible ASCII characters, without spaces or line breaks inside");
                }

                token = content;
                tokenReadTimestamp = time.GetTimestamp();
            }

            return token;
        }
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
                var issuers = new X509Certificate2Collection();
                issuers.ImportFromPem(PemFile.Read(security.CertificateFile));
                issuers.ImportFromPem(PemFile.Read(security.CaFile));
                var leaf = X509Certificate2.CreateFromPem(PemFile.Read(security.CertificateFile), PemFile.Read(security.KeyFile ?? security.CertificateFile));
                certificate = SslStreamCertificateContext.Create(leaf, issuers, offline: true);
            }
            catch (Exception exception) when (certificate is not null && exception is IOException or CryptographicException or ArgumentException)
            {
                // The certificate and key files may be in the middle of being replaced. Keep the old certificate; the
                // next connection reads the files again.
            }

            return certificate;
        }
    }

    private bool VerifyDriverCertificate(X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors)
    {
        if (presented is not X509Certificate2 driverCertificate || errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable))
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

    private X509Chain CreateTrustChain()
    {
        var chain = new X509Chain { ChainPolicy = TlsConnector.CreateOfflinePolicy() };
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(PemFile.Read(security.CaFile));
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthenticationOid));
        return chain;
    }
}
