using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The trusted certificate authorities (CAs).</summary>
internal sealed class TrustedAuthorities
{
    private TrustedAuthorities(X509Certificate2Collection roots, X509Certificate2Collection intermediates)
    {
        Roots = roots;
        Intermediates = intermediates;
    }

    /// <summary>The root certificates. Every chain must end in one of these roots.</summary>
    public X509Certificate2Collection Roots { get; }

    /// <summary>The intermediate certificates.</summary>
    public X509Certificate2Collection Intermediates { get; }

    /// <summary>Reads a PEM file: self-signed certificates are roots, the others are intermediates.</summary>
    /// <exception cref="CredentialException">The file cannot be read or has no root certificate.</exception>
    public static TrustedAuthorities Load(string path)
    {
        var all = ReadCertificates(path);
        X509Certificate2Collection roots = [.. all.Where(IsSelfIssued)];
        if (roots.Count == 0)
        {
            throw new CredentialException($"{path} holds no self-signed certificate: a root authority is required");
        }

        X509Certificate2Collection intermediates = [.. all.Where(authority => !IsSelfIssued(authority))];
        return new TrustedAuthorities(roots, intermediates);
    }

    /// <summary>Reads the certificates in a PEM file. The result is never empty.</summary>
    /// <exception cref="CredentialException">The file cannot be read or has no certificate.</exception>
    public static X509Certificate2Collection ReadCertificates(string path)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(PemFile.Read(path));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new CredentialException($"{path} cannot be read: {exception.Message}", exception);
        }

        if (certificates.Count == 0)
        {
            throw new CredentialException($"{path} holds no certificate in PEM form");
        }

        return certificates;
    }

    private static bool IsSelfIssued(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);
}
