using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Testing;

/// <summary>
/// An in-memory certificate authority. It writes PEM files to a temporary folder, which is deleted on disposal.
/// </summary>
public sealed class TestAuthority : IAsyncDisposable
{
    private static readonly Oid[] ClientAndServerUsages = [new("1.3.6.1.5.5.7.3.1"), new("1.3.6.1.5.5.7.3.2")];

    private readonly ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 certificate;

    private TestAuthority(DateTimeOffset notAfter, TestAuthority? parent = null)
    {
        certificate = Sign(key, new X500DistinguishedName($"CN=authority {Guid.NewGuid():N}"), notAfter, parent);
        Directory = System.IO.Directory.CreateTempSubdirectory("vectron-tls-").FullName;
        CertificatePath = WriteFile("ca.pem", certificate.ExportCertificatePem());
    }

    /// <summary>The folder that holds the files.</summary>
    public string Directory { get; }

    /// <summary>The path of the authority's own certificate.</summary>
    public string CertificatePath { get; }

    /// <summary>The authority's own certificate, as PEM.</summary>
    public string CertificatePem => certificate.ExportCertificatePem();

    /// <summary>Creates an authority.</summary>
    /// <param name="notAfter">The expiry time; 30 days from now by default.</param>
    public static TestAuthority Create(DateTimeOffset? notAfter = null) => new(notAfter ?? DateTimeOffset.UtcNow.AddDays(30));

    /// <summary>Returns a renewed CA certificate as PEM, with the same name and key but a new expiry time.</summary>
    public string Renew(DateTimeOffset notAfter)
    {
        using var renewed = Sign(key, certificate.SubjectName, notAfter, parent: null);
        return renewed.ExportCertificatePem();
    }

    /// <summary>Signs a certificate for the loopback address and a host name (localhost by default).</summary>
    /// <param name="uri">The URI subject alternative name that identifies the holder to the driver, or null.</param>
    /// <param name="notAfter">The expiry time; ten days from now by default.</param>
    /// <param name="usages">The extended key usages; client and server authentication by default.</param>
    /// <param name="secondUri">A second URI subject alternative name.</param>
    /// <param name="host">The certificate's host name.</param>
    /// <param name="curve">The elliptic curve of the certificate's key; P-256 by default.</param>
    /// <param name="address">The certificate's IP address, in place of the loopback address.</param>
    public X509Certificate2 IssueCertificate(
        string? uri,
        DateTimeOffset? notAfter = null,
        Oid[]? usages = null,
        string? secondUri = null,
        string host = "localhost",
        ECCurve? curve = null,
        IPAddress? address = null)
    {
        using var leafKey = ECDsa.Create(curve ?? ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=vectron test", leafKey, HashAlgorithmName.SHA256);
        var alternativeNames = new SubjectAlternativeNameBuilder();
        alternativeNames.AddDnsName(host);
        alternativeNames.AddIpAddress(address ?? IPAddress.Loopback);
        foreach (var name in new[] { uri, secondUri }.OfType<string>())
        {
            alternativeNames.AddUri(new Uri(name));
        }

        request.CertificateExtensions.Add(alternativeNames.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. usages ?? ClientAndServerUsages], false));
        var serial = RandomNumberGenerator.GetBytes(16);
        serial[0] &= 0x7f;
        // Sign with the CA's key. The overload of Create that takes the CA's certificate refuses to issue a certificate
        // that expires later than the CA's.
        using var signed = request.Create(
            certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(key), DateTimeOffset.UtcNow.AddDays(-20), notAfter ?? DateTimeOffset.UtcNow.AddDays(10), serial);
        return signed.CopyWithPrivateKey(leafKey);
    }

    /// <summary>Signs a certificate and writes it and its key to <c>NAME.pem</c> and <c>NAME.key</c>.</summary>
    public (string Certificate, string Key) IssueCertificateFiles(string name, string? uri, DateTimeOffset? notAfter = null)
    {
        using var signed = IssueCertificate(uri, notAfter);
        var key = WriteFile(name + ".key", signed.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return (WriteFile(name + ".pem", signed.ExportCertificatePem()), key);
    }

    /// <summary>
    /// Like <see cref="IssueCertificateFiles"/>, but signs with a new intermediate authority. Its certificate follows in
    /// the same file, as cert-manager and Vault write it.
    /// </summary>
    public async Task<(string Certificate, string Key)> IssueChainFilesAsync(string name, string uri, DateTimeOffset? intermediateNotAfter = null)
    {
        await using var intermediate = new TestAuthority(intermediateNotAfter ?? DateTimeOffset.UtcNow.AddDays(20), this);
        using var signed = intermediate.IssueCertificate(uri);
        var keyPath = WriteFile(name + ".key", signed.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return (WriteFile(name + ".pem", $"{signed.ExportCertificatePem()}\n{intermediate.CertificatePem}\n"), keyPath);
    }

    /// <summary>Writes a file, replacing it atomically.</summary>
    public string WriteFile(string name, string text)
    {
        var path = Path.Combine(Directory, name);
        System.IO.File.WriteAllText(path + ".new", text);
        System.IO.File.Move(path + ".new", path, overwrite: true);
        return path;
    }

    /// <summary>Creates an HTTP client handler that trusts this authority.</summary>
    /// <param name="clientCertificate">The client certificate to present; null for none.</param>
    /// <param name="onServerCertificate">Called for each connection, with the server's certificate.</param>
    public SocketsHttpHandler CreateHttpHandler(X509Certificate2? clientCertificate, Action<X509Certificate2>? onServerCertificate = null) => new()
    {
        EnableMultipleHttp2Connections = true,
        SslOptions =
        {
            ClientCertificates = clientCertificate is null ? null : [clientCertificate],
            RemoteCertificateValidationCallback = (_, serverCertificate, _, _) =>
            {
                onServerCertificate?.Invoke((X509Certificate2)serverCertificate!);
                using var chain = new X509Chain();
                chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
                chain.ChainPolicy.CustomTrustStore.Add(certificate);
                chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
                return chain.Build((X509Certificate2)serverCertificate!);
            },
        },
    };

    public ValueTask DisposeAsync()
    {
        certificate.Dispose();
        key.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    private static X509Certificate2 Sign(ECDsa key, X500DistinguishedName name, DateTimeOffset notAfter, TestAuthority? parent)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        var notBefore = DateTimeOffset.UtcNow.AddDays(-30);
        return parent is null
            ? request.CreateSelfSigned(notBefore, notAfter)
            : request.Create(parent.certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(parent.key), notBefore, notAfter, [1, .. RandomNumberGenerator.GetBytes(15)]);
    }
}
