using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Checks the operator's own certificate, which gets an earlier warning than other clients'.</summary>
internal static class CertificateChecks
{
    /// <summary>Reports a certificate that will expire soon, or whose chain will.</summary>
    /// <param name="certificateFile">The certificate's file; null if the operator uses no certificate.</param>
    /// <param name="nowUnixMs">The current time.</param>
    public static IEnumerable<DoctorFinding> CheckClientCertificate(string? certificateFile, long nowUnixMs)
    {
        if (certificateFile is null)
        {
            return [];
        }

        if (TryReadExpiry(certificateFile) is not { } expiry)
        {
            return [];
        }

        var subject = $"your certificate {certificateFile}";
        var findings = CertificateExpiry.Check(
            subject, expiry, nowUnixMs, "every node rejects your calls", "request a new certificate");
        return Findings.OfCheck("certificate", findings).Select(DoctorFinding.Of);
    }

    // The client has already read this file to connect. If the file cannot be read now, it is probably being replaced,
    // so skip the check.
    private static long? TryReadExpiry(string file)
    {
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPem(PemFile.Read(file));
            if (chain.Count == 0)
            {
                return null;
            }

            return chain.Min(certificate => new DateTimeOffset(certificate.NotAfter).ToUnixTimeMilliseconds());
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return null;
        }
    }
}
