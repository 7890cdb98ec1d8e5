using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>Decides when the expiry of a certificate is reported.</summary>
internal static class CertificateExpiry
{
    /// <summary>The advice for a node whose certificate is invalid or about to expire.</summary>
    public const string NodeAdvice =
        "replace the node's certificate and key now, and the CA certificate if that is expiring: the node loads the new files within a second, without a restart";

    // The nodes use the same threshold for their own log warning.
    private static readonly TimeSpan WarningThreshold = TimeSpan.FromDays(7);
    private static readonly TimeSpan ErrorThreshold = TimeSpan.FromDays(1);

    /// <summary>Reports a certificate that has expired or will expire soon.</summary>
    public static IEnumerable<HealthFinding> Check(
        string subject,
        long expiryUnixMs,
        long nowUnixMs,
        string consequence,
        string advice,
        params IEnumerable<ulong> nodeIds)
    {
        var timeLeft = TimeSpan.FromMilliseconds(expiryUnixMs - nowUnixMs);
        if (timeLeft >= WarningThreshold)
        {
            yield break;
        }

        var verb = timeLeft > TimeSpan.Zero ? "expires" : "expired";
        var expiry = DateTimeOffset.FromUnixTimeMilliseconds(expiryUnixMs);
        var problem = string.Create(
            CultureInfo.InvariantCulture,
            $"{subject} {verb} at {expiry:u}; without a valid certificate, {consequence}");
        yield return Findings.Create(isError: timeLeft < ErrorThreshold, problem, advice, nodeIds);
    }
}
