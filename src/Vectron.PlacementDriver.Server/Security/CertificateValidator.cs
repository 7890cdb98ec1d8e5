using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Validates a certificate and reads its identity. The certificate must be signed by a trusted authority, be currently
/// valid, allow the requested key usage, and name exactly one identity of this cluster. An authority's revocation
/// lists are not checked. <see cref="CallerAuthenticator"/> checks the cluster's own.
/// </summary>
internal static class CertificateValidator
{
    /// <summary>The extended key usage for TLS clients.</summary>
    public static readonly Oid ClientAuthentication = new("1.3.6.1.5.5.7.3.2");

    /// <summary>The extended key usage for TLS servers.</summary>
    public static readonly Oid ServerAuthentication = new("1.3.6.1.5.5.7.3.1");

    /// <summary>Checks a certificate.</summary>
    /// <param name="certificate">The certificate that the other side presented.</param>
    /// <param name="presentedChain">The intermediate certificates that came with the certificate; null for none.</param>
    /// <param name="trustedAuthorities">The authorities that this node trusts.</param>
    /// <param name="clusterId">This cluster's number.</param>
    /// <param name="purpose"><see cref="ClientAuthentication"/> or <see cref="ServerAuthentication"/>.</param>
    public static AuthenticationResult Validate(
        X509Certificate2 certificate, X509Certificate2Collection? presentedChain, TrustedAuthorities trustedAuthorities, ulong clusterId, Oid purpose)
    {
        using var chain = new X509Chain { ChainPolicy = TlsConnector.CreateOfflinePolicy() };
        chain.ChainPolicy.CustomTrustStore.AddRange(trustedAuthorities.Roots);
        chain.ChainPolicy.ExtraStore.AddRange(trustedAuthorities.Intermediates);
        chain.ChainPolicy.ExtraStore.AddRange(presentedChain ?? []);
        chain.ChainPolicy.ApplicationPolicy.Add(purpose);
        var isChainValid = chain.Build(certificate);
        var result = ReadIdentity(certificate, clusterId);
        if (isChainValid)
        {
            return result with { Certificate = ToSignedCertificate(result.Identity, chain) };
        }

        var problem = ExplainFailure(chain, certificate);
        var rejection = Reject(certificate, problem) with
        {
            ClaimedIdentity = result.Identity ?? result.ClaimedIdentity,
        };
        return HasOnlyExpired(chain)
            ? rejection with { Certificate = ToSignedCertificate(result.Identity, chain) }
            : rejection;
    }

    /// <summary>Describes a certificate for messages.</summary>
    public static string Describe(X509Certificate2 certificate) =>
        $"the certificate {QuotedText.Of(certificate.Subject)} (serial {certificate.SerialNumber})";

    private static SignedCertificate? ToSignedCertificate(Identity? holder, X509Chain chain)
    {
        var (first, authority) = FindFirstToExpire(chain);
        return holder is null
            ? null
            : new SignedCertificate(holder, first.NotBefore, first.NotAfter) { ExpiringAuthority = authority };
    }

    // A certificate that is not valid yet also has the status NotTimeValid.
    private static bool HasOnlyExpired(X509Chain chain) =>
        chain.ChainStatus is [{ Status: X509ChainStatusFlags.NotTimeValid }]
        && FindFirstToExpire(chain).Certificate.NotAfter.ToUniversalTime()
            <= chain.ChainPolicy.VerificationTime.ToUniversalTime();

    private static (X509Certificate2 Certificate, string Authority) FindFirstToExpire(X509Chain chain) =>
        CertificateExpiry.FindFirstToExpire([.. chain.ChainElements.Select(element => element.Certificate)]);

    private static AuthenticationResult Reject(X509Certificate2 certificate, string problem) =>
        AuthenticationResult.Failure($"{Describe(certificate)} {problem}");

    private static AuthenticationResult ReadIdentity(X509Certificate2 certificate, ulong clusterId)
    {
        var identityUris = SubjectAlternativeNames.GetUris(certificate)
            .Where(uri => uri.StartsWith(Identity.Scheme, StringComparison.Ordinal)).ToList();
        if (identityUris.Count != 1)
        {
            return Reject(
                certificate,
                $"has {identityUris.Count} subject alternative names of the form {Identity.FormatDescription}, "
                + "but must have exactly one");
        }

        var identityUri = identityUris[0];
        if (!Identity.TryParse(identityUri, out var certificateClusterId, out var identity))
        {
            return Reject(
                certificate,
                $"is for {QuotedText.Of(identityUri)}, which is not of the form {Identity.FormatDescription}");
        }

        if (certificateClusterId != clusterId)
        {
            var problem = $"is for {identityUri} in cluster {certificateClusterId}, but this is cluster {clusterId}";
            return Reject(certificate, problem) with { ClaimedIdentity = identity };
        }

        return AuthenticationResult.Success(
            new Credential(identity, IssueTime.Of(certificate)) { SerialNumber = certificate.SerialNumber });
    }

    private static string ExplainFailure(X509Chain chain, X509Certificate2 certificate)
    {
        if (HasProblem(chain, X509ChainStatusFlags.UntrustedRoot))
        {
            return "is not signed by an authority that this cluster trusts";
        }

        if (HasProblem(chain, X509ChainStatusFlags.PartialChain))
        {
            var missingIssuer = QuotedText.Of(chain.ChainElements[^1].Certificate.Issuer);
            return $"is not signed by an authority that this cluster trusts: its issuer {missingIssuer} is unknown. "
                + "If that is an intermediate authority, append its certificate to the certificate's file";
        }

        var outdated = chain.ChainElements.FirstOrDefault(IsOutsideValidityPeriod)?.Certificate;
        if (outdated is not null)
        {
            var prefix = outdated.Equals(certificate) ? "" : $"depends on {Describe(outdated)}, which ";
            var start = outdated.NotBefore.ToUniversalTime();
            var end = outdated.NotAfter.ToUniversalTime();
            return string.Create(CultureInfo.InvariantCulture, $"{prefix}is valid from {start:u} to {end:u} only");
        }

        if (HasProblem(chain, X509ChainStatusFlags.NotValidForUsage))
        {
            return "may not be used for this side of a TLS connection (extended key usage)";
        }

        var problems = chain.ChainStatus.Select(status => status.StatusInformation.Trim());
        return $"is not accepted: {string.Join("; ", problems)}";
    }

    private static bool HasProblem(X509Chain chain, X509ChainStatusFlags problem) =>
        chain.ChainStatus.Any(status => status.Status.HasFlag(problem));

    private static bool IsOutsideValidityPeriod(X509ChainElement element) =>
        element.ChainElementStatus.Any(status => status.Status == X509ChainStatusFlags.NotTimeValid);
}
