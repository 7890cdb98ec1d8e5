using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Finds certificates that have expired or soon will.</summary>
internal static class CertificateChecks
{
    /// <summary>What to do about a node's certificate.</summary>
    public const string ReplaceOfNode =
        "replace its files now, and the authority's if that one expires: the node uses the new ones within a second, without a restart";

    // Nodes log a warning from a week before expiry, too.
    private static readonly TimeSpan Soon = TimeSpan.FromDays(7);
    private static readonly TimeSpan Now = TimeSpan.FromDays(1);

    /// <summary>Checks when a node's certificate chain expires; 0 for a node without a certificate.</summary>
    public static DoctorFinding? OfNode(string name, long endUnixMs, long nowUnixMs) => endUnixMs == 0 ? null : Find(
        $"the certificate of {name}", endUnixMs, nowUnixMs, "without a valid one, clients and other nodes refuse it", ReplaceOfNode);

    /// <summary>Checks the certificate that the caller presents; null for none.</summary>
    public static IEnumerable<DoctorFinding> OfCaller(string? certificateFile, long nowUnixMs) =>
        certificateFile is not null && TryReadEnd(certificateFile) is { } end
        && Find($"your certificate {certificateFile}", end, nowUnixMs, "without a valid one, every node refuses you", "request a new one") is { } ends
            ? [ends]
            : [];

    private static DoctorFinding? Find(string what, long endUnixMs, long nowUnixMs, string consequence, string remedy)
    {
        var left = TimeSpan.FromMilliseconds(endUnixMs - nowUnixMs);
        return left >= Soon ? null : new DoctorFinding(
            left < Now ? DoctorSeverity.Error : DoctorSeverity.Warning,
            "certificate",
            string.Create(CultureInfo.InvariantCulture, $"{what} {(left > TimeSpan.Zero ? "expires" : "expired")} {DateTimeOffset.FromUnixTimeMilliseconds(endUnixMs):u}; {consequence}"),
            remedy);
    }

    // The client has already read this file to connect. If it cannot be read now, it is being replaced and needs no advice.
    private static long? TryReadEnd(string file)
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
