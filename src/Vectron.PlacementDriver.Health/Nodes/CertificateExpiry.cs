using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Decides when the expiry of a certificate is reported.</summary>
public static class CertificateExpiry
{
    /// <summary>The advice for a node whose certificate is invalid or about to expire.</summary>
    internal static readonly AdviceText NodeAdvice =
        "renew the node's certificate now, for example with " + ShellCommand.Template("certs renew")
        + ", and copy it and its key to the node. Replace the CA certificate too "
        + "if that is expiring or wrong. The node loads the new files within a second, without a restart";

    /// <summary>The advice if an authority expires before the certificates that it has signed.</summary>
    internal const string AuthorityAdvice = "renew the authority's certificate, and replace it in every file that has "
        + "it: a new certificate from the old authority would not help. Then reload the proxies";

    /// <summary>No warning about a certificate comes earlier than this before its expiry.</summary>
    public static readonly TimeSpan WarningThreshold = TimeSpan.FromDays(7);

    private static readonly TimeSpan ErrorThreshold = TimeSpan.FromDays(1);

    /// <summary>Whether a client's certificate has less than a week and less than a fifth of its life left.</summary>
    /// <remarks>The second condition spares short-lived certificates that are renewed on time.</remarks>
    public static bool IsRenewalDue(DateTimeOffset notBefore, DateTimeOffset notAfter, DateTimeOffset now)
    {
        var timeLeft = notAfter - now;
        return timeLeft < WarningThreshold && timeLeft < (notAfter - notBefore) / 5;
    }

    /// <summary>Finds the certificate that expires first in a chain, which begins with the holder's own.</summary>
    /// <returns>That certificate, and its subject if it is an authority's; otherwise an empty subject.</returns>
    public static (X509Certificate2 Certificate, string Authority) FindFirstToExpire(
        IReadOnlyList<X509Certificate2> chain)
    {
        // The authority wins a tie, because many issuers cut a certificate's life to their own.
        var first = chain.Reverse().MinBy(certificate => certificate.NotAfter.ToUniversalTime())!;
        return (first, first.Equals(chain[0]) ? "" : first.Subject);
    }

    /// <summary>Names what expires: the certificate, or else the authority unless that is empty.</summary>
    internal static string DescribeSubject(string certificate, string authority) =>
        authority.Length == 0 ? certificate : $"the authority '{authority}' of {certificate}";

    /// <summary>Reports a certificate that has expired or will expire soon.</summary>
    internal static IEnumerable<HealthFinding> Check(
        string subject,
        long expiryUnixMs,
        long nowUnixMs,
        string consequence,
        AdviceText advice,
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
