namespace Vectron.PlacementDriver.Server.Security;

/// <summary>A certificate that a trusted authority has signed for this cluster. It may have expired.</summary>
/// <param name="Holder">Whom it names.</param>
/// <param name="NotBefore">The start of the certificate in its chain that expires first.</param>
/// <param name="NotAfter">The end of that certificate.</param>
internal sealed record SignedCertificate(Identity Holder, DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    private static readonly TimeSpan MaxWarningTime = TimeSpan.FromDays(7);

    /// <summary>Whether less than a week and less than a fifth of the lifetime remain.</summary>
    /// <remarks>The second condition spares short-lived certificates that are renewed on time.</remarks>
    public bool ExpiresSoon(DateTimeOffset now)
    {
        var timeLeft = NotAfter - now;
        return timeLeft < MaxWarningTime && timeLeft < (NotAfter - NotBefore) / 5;
    }
}
