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

    private TestAuthority(DateTimeOffset notAfter)
    {
        certificate = SelfSign(key, new X500DistinguishedName($"CN=authority {Guid.NewGuid():N}"), notAfter);
        Directory = System.IO.Directory.CreateTempSubdirectory("vectron-tls-").FullName;
        File = Write("ca.pem", certificate.ExportCertificatePem());
    }

    /// <summary>The folder that holds the files.</summary>
    public string Directory { get; }

    /// <summary>The path of the authority's own certificate.</summary>
    public string File { get; }

    /// <summary>The authority's own certificate, as PEM.</summary>
    public string Pem => certificate.ExportCertificatePem();

    /// <summary>Creates an authority.</summary>
    /// <param name="notAfter">The expiry time; 30 days from now by default.</param>
    public static TestAuthority Create(DateTimeOffset? notAfter = null) => new(notAfter ?? DateTimeOffset.UtcNow.AddDays(30));

    /// <summary>Returns a renewed CA certificate as PEM, with the same name and key but a new expiry time.</summary>
    public string Renew(DateTimeOffset notAfter)
    {
        using var renewed = SelfSign(key, certificate.SubjectName, notAfter);
        return renewed.ExportCertificatePem();
    }

    /// <summary>Signs a certificate for localhost.</summary>
    /// <param name="uri">The URI name that identifies the holder to the driver; null for none.</param>
    /// <param name="notAfter">The expiry time; ten days from now by default.</param>
    /// <param name="usages">The extended key usages; client and server authentication by default.</param>
    /// <param name="alsoUri">A second URI name.</param>
    /// <param name="host">Its host name.</param>
    /// <param name="curve">The curve of its key; P-256 by default.</param>
    public X509Certificate2 Sign(
        string? uri, DateTimeOffset? notAfter = null, Oid[]? usages = null, string? alsoUri = null, string host = "localhost", ECCurve? curve = null)
    {
        using var leaf = ECDsa.Create(curve ?? ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=vectron test", leaf, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        names.AddIpAddress(IPAddress.Loopback);
        foreach (var name in new[] { uri, alsoUri }.OfType<string>())
        {
            names.AddUri(new Uri(name));
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. usages ?? ClientAndServerUsages], false));
        var serial = RandomNumberGenerator.GetBytes(16);
        serial[0] &= 0x7f;
        // Sign with the key instead of the CA certificate. The other overload refuses an expiry later than the CA's.
        using var signed = request.Create(
            certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(key), DateTimeOffset.UtcNow.AddDays(-20), notAfter ?? DateTimeOffset.UtcNow.AddDays(10), serial);
        return signed.CopyWithPrivateKey(leaf);
    }

    /// <summary>Signs a certificate and writes it and its key to <c>NAME.pem</c> and <c>NAME.key</c>.</summary>
    public (string Certificate, string Key) Issue(string name, string? uri, DateTimeOffset? notAfter = null)
    {
        using var signed = Sign(uri, notAfter);
        var key = Write(name + ".key", signed.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return (Write(name + ".pem", signed.ExportCertificatePem()), key);
    }

    /// <summary>Writes a file, replacing it atomically.</summary>
    public string Write(string name, string text)
    {
        var path = Path.Combine(Directory, name);
        System.IO.File.WriteAllText(path + ".new", text);
        System.IO.File.Move(path + ".new", path, overwrite: true);
        return path;
    }

    /// <summary>Creates an HTTP client handler that trusts this authority.</summary>
    /// <param name="own">The client certificate to present; null for none.</param>
    /// <param name="seen">Called with the server's certificate of each connection.</param>
    public SocketsHttpHandler Handler(X509Certificate2? own, Action<X509Certificate2>? seen = null) => new()
    {
        EnableMultipleHttp2Connections = true,
        SslOptions =
        {
            ClientCertificates = own is null ? null : [own],
            RemoteCertificateValidationCallback = (_, presented, _, _) =>
            {
                seen?.Invoke((X509Certificate2)presented!);
                using var chain = new X509Chain();
                chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
                chain.ChainPolicy.CustomTrustStore.Add(certificate);
                chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
                return chain.Build((X509Certificate2)presented!);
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

    private static X509Certificate2 SelfSign(ECDsa key, X500DistinguishedName name, DateTimeOffset notAfter)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-30), notAfter);
    }
}
