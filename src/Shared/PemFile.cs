using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Shared;

/// <summary>Reads PEM files with certificates or keys.</summary>
internal static class PemFile
{
    /// <summary>
    /// Returns a file's text, with each byte order mark replaced by a line break. A certificate chain that was joined
    /// from several files may have such a mark before each part.
    /// </summary>
    public static string Read(string path) => InputFile.ReadText(path).Replace('\uFEFF', '\n');

    /// <summary>Returns a file's certificates, beginning with its holder's own.</summary>
    /// <exception cref="CryptographicException">A certificate is damaged.</exception>
    public static X509Certificate2Collection ReadChain(string path)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(Read(path));
        return PutOwnFirst(chain);
    }

    /// <summary>Returns the first of a chain's certificates, with its private key from a file.</summary>
    /// <exception cref="CryptographicException">There is no certificate, or no key for it.</exception>
    public static X509Certificate2 ReadWithKey(X509Certificate2Collection chain, string keyPath) =>
        X509Certificate2.CreateFromPem(chain.FirstOrDefault()?.ExportCertificatePem(), Read(keyPath));

    /// <summary>Puts the holder's own certificate first, because some tools list the authorities first.</summary>
    public static X509Certificate2Collection PutOwnFirst(X509Certificate2Collection chain)
    {
        var own = chain.FirstOrDefault(certificate => !IsAuthority(certificate) && !IsIssuerIn(chain, certificate));
        return own is null ? chain : [own, .. chain.Where(other => !ReferenceEquals(other, own))];
    }

    /// <summary>Whether a certificate may sign others.</summary>
    public static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(limits => limits.CertificateAuthority);

    // A root of the format's first version has no extension that makes it an authority.
    private static bool IsIssuerIn(X509Certificate2Collection chain, X509Certificate2 certificate) => chain.Any(other =>
        !ReferenceEquals(other, certificate)
        && other.IssuerName.RawData.AsSpan().SequenceEqual(certificate.SubjectName.RawData));
}
