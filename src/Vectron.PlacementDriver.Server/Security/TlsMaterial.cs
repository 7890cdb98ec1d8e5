using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Settings;
using static Vectron.PlacementDriver.Health.Nodes.CertificateExpiry;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>A certificate, its private key and the trusted certificate authorities, loaded from PEM files.</summary>
internal sealed class TlsMaterial
{
    private TlsMaterial(SslStreamCertificateContext context, TrustedAuthorities authorities)
    {
        Context = context;
        Authorities = authorities;
        X509Certificate2Collection issuers =
            [.. context.IntermediateCertificates, .. authorities.Intermediates, .. authorities.Roots];
        (var firstToExpire, ExpiringAuthority) = FindFirstToExpire(FollowChain(Certificate, issuers));
        CertificateExpiry = firstToExpire.NotAfter;
    }

    /// <summary>The node's certificate, with its private key.</summary>
    public X509Certificate2 Certificate => Context.TargetCertificate;

    /// <summary>When the certificate or one of its issuers expires, whichever is first.</summary>
    public DateTimeOffset CertificateExpiry { get; }

    /// <summary>The subject of the issuer that expires then; empty if the certificate itself does.</summary>
    public string ExpiringAuthority { get; }

    /// <summary>The certificate chain that the node presents, as a server and as a client.</summary>
    public SslStreamCertificateContext Context { get; }

    /// <summary>The trusted authorities.</summary>
    public TrustedAuthorities Authorities { get; }

    /// <summary>Reads the files.</summary>
    /// <exception cref="CredentialException">
    /// A file cannot be read, or the key does not match the certificate.
    /// </exception>
    public static TlsMaterial Load(TlsFiles files)
    {
        var authorities = TrustedAuthorities.Load(files.Authorities);
        return new TlsMaterial(ReadContext(files.Certificate, files.Key, authorities.Intermediates), authorities);
    }

    /// <summary>Reads a certificate, its key, and the intermediate certificates in its file.</summary>
    /// <exception cref="CredentialException">
    /// A file cannot be read, or the key does not match the certificate.
    /// </exception>
    public static SslStreamCertificateContext ReadContext(
        string certificatePath, string keyPath, X509Certificate2Collection otherIssuers) => CredentialException.Guard(
        () => PemFile.ReadContext(certificatePath, keyPath, otherIssuers),
        (NodeSettings.TlsCert, certificatePath),
        (NodeSettings.TlsKey, keyPath));

    // Returns the certificate, followed by its issuers.
    private static List<X509Certificate2> FollowChain(X509Certificate2 certificate, X509Certificate2Collection issuers)
    {
        List<X509Certificate2> chain = [certificate];

        // A root is its own issuer.
        while (FindIssuer(chain[^1], issuers) is { } issuer && !chain.Contains(issuer))
        {
            chain.Add(issuer);
        }

        return chain;
    }

    // If a renewed issuer is listed twice, its certificate with the later expiry counts.
    private static X509Certificate2? FindIssuer(X509Certificate2 certificate, X509Certificate2Collection issuers)
    {
        var issuerName = certificate.IssuerName.RawData;
        return issuers
            .Where(issuer => issuer.SubjectName.RawData.SequenceEqual(issuerName))
            .MaxBy(issuer => issuer.NotAfter);
    }
}
