using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Checks the operator's own certificate, which gets an earlier warning than other clients'.</summary>
public static class CertificateChecks
{
    /// <summary>Reports a certificate that will expire soon, or whose chain will.</summary>
    /// <param name="certificateFile">The certificate's file; null if the operator uses no certificate.</param>
    /// <param name="nowUnixMs">The current time.</param>
    public static IEnumerable<HealthFinding> CheckClientCertificate(string? certificateFile, long nowUnixMs) =>
        TryReadFirstToExpire(certificateFile) is { } first ? Check(first, nowUnixMs) : [];

    /// <summary>The warning that every command prints once a renewal is due; otherwise null.</summary>
    /// <param name="certificateFile">The certificate's file; null if the operator uses no certificate.</param>
    /// <param name="now">The current time.</param>
    public static string? FindWarning(string? certificateFile, DateTimeOffset now)
    {
        if (TryReadFirstToExpire(certificateFile) is not { } first
            || !CertificateExpiry.IsRenewalDue(first.NotBefore, first.NotAfter, now))
        {
            return null;
        }

        var finding = Check(first, now.ToUnixTimeMilliseconds()).FirstOrDefault();
        return finding is null ? null : $"warning: {finding.Problem}";
    }

    private static HealthFinding[] Check(FirstToExpire first, long nowUnixMs)
    {
        var findings = CertificateExpiry.Check(
            CertificateExpiry.DescribeSubject($"your certificate {first.File}", first.Authority),
            first.NotAfter.ToUnixTimeMilliseconds(),
            nowUnixMs,
            "every node rejects your calls",
            first.Authority.Length == 0 ? "request a new certificate" : CertificateExpiry.AuthorityAdvice);
        return Findings.OfCheck(Checks.Certificate, findings);
    }

    // The client reads this file to connect, and reports what is wrong with it. So skip the check if it cannot be read.
    private static FirstToExpire? TryReadFirstToExpire(string? file)
    {
        if (file is null)
        {
            return null;
        }

        try
        {
            var (certificate, authority) = CertificateExpiry.FindFirstToExpire([.. PemFile.ReadChain(file)]);
            return new FirstToExpire(file, authority, certificate.NotBefore, certificate.NotAfter);
        }
        catch (Exception exception) when (PemFile.IsFileFault(exception))
        {
            return null;
        }
    }

    private sealed record FirstToExpire(
        string File, string Authority, DateTimeOffset NotBefore, DateTimeOffset NotAfter);
}
