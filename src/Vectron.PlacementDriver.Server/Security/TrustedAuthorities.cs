using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Settings;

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
        var all = CredentialException.Guard(() => PemFile.ReadAuthorities(path), (NodeSettings.TlsCa, path));
        return new TrustedAuthorities([.. all.Where(PemFile.IsRoot)], [.. all.Where(other => !PemFile.IsRoot(other))]);
    }
}
