using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Finds certificates that have expired or will expire soon.</summary>
internal static class CertificateChecks
{
    /// <summary>The advice for a node whose certificate is invalid or about to expire.</summary>
    public const string NodeRemedy =
        "replace the node's certificate and key now, and the CA certificate if that is expiring: the node loads the new files within a second, without a restart";

    // The nodes use the same threshold for their own log warning.
    private static readonly TimeSpan WarningThreshold = TimeSpan.FromDays(7);
    private static readonly TimeSpan ErrorThreshold = TimeSpan.FromDays(1);

    /// <summary>
    /// Checks the expiry time of a node's certificate chain. A time of 0 means that the node has no certificate.
    /// </summary>
    public static DoctorFinding? CheckNodeCertificate(string name, long expiryUnixMs, long nowUnixMs) => expiryUnixMs == 0 ? null : CheckExpiry(
        $"the certificate of {name}", expiryUnixMs, nowUnixMs, "without a valid certificate, clients and other nodes reject this node", NodeRemedy);

    /// <summary>
    /// Checks the operator's own certificate. The file name is null if the operator uses no certificate.
    /// </summary>
    public static IEnumerable<DoctorFinding> CheckClientCertificate(string? certificateFile, long nowUnixMs) =>
        certificateFile is not null && TryReadExpiry(certificateFile) is { } expiry
        && CheckExpiry($"your certificate {certificateFile}", expiry, nowUnixMs, "without a valid certificate, every node rejects your calls", "request a new certificate") is { } finding
            ? [finding]
            : [];

    private static DoctorFinding? CheckExpiry(string subject, long expiryUnixMs, long nowUnixMs, string consequence, string remedy)
    {
        var timeLeft = TimeSpan.FromMilliseconds(expiryUnixMs - nowUnixMs);
        return timeLeft >= WarningThreshold ? null : new DoctorFinding(
            timeLeft < ErrorThreshold ? DoctorSeverity.Error : DoctorSeverity.Warning,
            "certificate",
            string.Create(CultureInfo.InvariantCulture, $"{subject} {(timeLeft > TimeSpan.Zero ? "expires" : "expired")} at {DateTimeOffset.FromUnixTimeMilliseconds(expiryUnixMs):u}; {consequence}"),
            remedy);
    }

    // The client has already read this file to connect. If the file cannot be read now, it is probably being replaced,
    // so skip the check.
    private static long? TryReadExpiry(string file)
    {
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificateFromFile(file);
            return new DateTimeOffset(certificate.NotAfter).ToUnixTimeMilliseconds();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return null;
        }
    }
}
