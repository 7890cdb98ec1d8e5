using Vectron.PlacementDriver.Health.Nodes;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>A certificate that a trusted authority has signed for this cluster. It may have expired.</summary>
/// <param name="Holder">Whom it names.</param>
/// <param name="NotBefore">The start of the certificate in its chain that expires first.</param>
/// <param name="NotAfter">The end of that certificate.</param>
internal sealed record SignedCertificate(Identity Holder, DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    /// <summary>The subject of that certificate if it is an authority's; otherwise empty.</summary>
    public string ExpiringAuthority { get; init; } = "";

    /// <inheritdoc cref="CertificateExpiry.IsRenewalDue"/>
    public bool ExpiresSoon(DateTimeOffset now) => CertificateExpiry.IsRenewalDue(NotBefore, NotAfter, now);
}
