using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>Reads PEM files with certificates or keys. The message of each exception names the file.</summary>
public static class PemFile
{
    private const string RsaOid = "1.2.840.113549.1.1.1";
    private const string EllipticCurveOid = "1.2.840.10045.2.1";
    private const string Ed25519Oid = "1.3.101.112";

    /// <summary>
    /// Returns a file's text, with each byte order mark replaced by a line break. A certificate chain that was joined
    /// from several files may have such a mark before each part.
    /// </summary>
    public static string Read(string path) => FileSizeLimit.Pem.ReadText(path).Replace('\uFEFF', '\n');

    /// <summary>Whether an exception of this class means that a file cannot be used.</summary>
    public static bool IsFileFault(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or InvalidDataException or CryptographicException;

    /// <summary>Returns a file's certificates, beginning with its holder's own.</summary>
    /// <exception cref="InvalidDataException">There is no certificate, or a damaged one.</exception>
    public static X509Certificate2Collection ReadChain(string path) => Parse(Read(path), path) is { Count: > 0 } chain
        ? chain
        : throw new InvalidDataException($"{path} holds no certificate in PEM form");

    /// <summary>Returns the certificates of the authorities to trust.</summary>
    /// <exception cref="InvalidDataException">There is no root among them.</exception>
    public static X509Certificate2Collection ReadAuthorities(string path)
    {
        var authorities = ReadChain(path);
        return authorities.Any(IsRoot)
            ? authorities
            : throw new InvalidDataException($"{path} holds no self-signed certificate: add the root authority to it");
    }

    /// <summary>Returns what a handshake presents: a certificate with its key and its issuers.</summary>
    /// <exception cref="InvalidDataException">There is no certificate, or no key for it.</exception>
    public static SslStreamCertificateContext ReadContext(
        string certificatePath, string keyPath, X509Certificate2Collection otherIssuers)
    {
        var chain = ReadChain(certificatePath);
        RequireSupportedKey(chain[0], certificatePath);
        var keyPem = Read(keyPath);
        if (string.IsNullOrWhiteSpace(keyPem))
        {
            throw new InvalidDataException($"{keyPath} is empty, but must hold the private key of {certificatePath}");
        }

        var own = TryAttachKey(chain[0], keyPem) ?? throw new InvalidDataException(
            $"{keyPath} does not hold the unencrypted private key of {certificatePath}");

        // The chain is built offline, so that a URL in a certificate cannot trigger a download.
        return SslStreamCertificateContext.Create(own, [.. chain.Skip(1), .. otherIssuers], offline: true);
    }

    /// <summary>Returns the certificates in a file's text, if any, beginning with its holder's own.</summary>
    /// <exception cref="InvalidDataException">A certificate is damaged.</exception>
    public static X509Certificate2Collection Parse(string text, string path)
    {
        var chain = new X509Certificate2Collection();
        try
        {
            chain.ImportFromPem(text);
        }
        catch (CryptographicException failure)
        {
            throw new InvalidDataException($"{path} has a damaged certificate: {failure.Message}", failure);
        }

        // Some tools list the authorities first.
        return [.. chain.OrderBy(certificate => IsAuthority(certificate) || IsIssuerIn(chain, certificate))];
    }

    /// <summary>Whether a certificate is its own issuer.</summary>
    public static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    /// <summary>Whether a certificate may sign others.</summary>
    public static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(limits => limits.CertificateAuthority);

    /// <summary>Returns a certificate with its private key from a PEM text; null if the text has none for it.</summary>
    public static X509Certificate2? TryAttachKey(X509Certificate2 certificate, string keyPem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), keyPem);
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Refuses a kind of key that cannot be loaded, so that the key's file does not get the blame.</summary>
    /// <exception cref="InvalidDataException">The certificate has neither an RSA nor an ECDSA key.</exception>
    public static void RequireSupportedKey(X509Certificate2 certificate, string path)
    {
        if (certificate.PublicKey.Oid.Value is RsaOid or EllipticCurveOid)
        {
            return;
        }

        var algorithm = certificate.PublicKey.Oid switch
        {
            { Value: Ed25519Oid } => "Ed25519",
            var other => other.FriendlyName ?? other.Value,
        };
        throw new InvalidDataException(
            $"{path} has a key of the algorithm {algorithm}, which is not supported: use an RSA or ECDSA key");
    }

    // A root of the format's first version has no extension that makes it an authority.
    private static bool IsIssuerIn(X509Certificate2Collection chain, X509Certificate2 certificate) => chain.Any(other =>
        !ReferenceEquals(other, certificate)
        && other.IssuerName.RawData.AsSpan().SequenceEqual(certificate.SubjectName.RawData));
}
