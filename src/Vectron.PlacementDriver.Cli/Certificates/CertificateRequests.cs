using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>Decides what a certificate contains: its names, and what it may be used for.</summary>
internal static class CertificateRequests
{
    // RFC 5280, appendix A.1: ub-common-name.
    private const int MaxCommonNameLength = 64;

    private const string ServerAuthenticationOid = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthenticationOid = "1.3.6.1.5.5.7.3.2";

    /// <summary>Creates a P-256 key.</summary>
    public static ECDsa CreateKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>Describes a root authority.</summary>
    public static CertificateRequest ForAuthority(ECDsa key)
    {
        // The random part tells two authorities apart while one replaces the other.
        var name = $"Vectron authority {RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var request = new CertificateRequest(CreateSubject(name), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    /// <summary>Describes a holder's certificate. Only a node's can be used by a TLS server.</summary>
    public static CertificateRequest ForHolder(CertificateHolder holder, PublicKey key)
    {
        OidCollection usages = [new Oid(ClientAuthenticationOid)];
        if (holder.IsNode)
        {
            usages.Add(new Oid(ServerAuthenticationOid));
        }

        // HAProxy accepts the common name as a host name. With the space, it can never be one.
        var request = new CertificateRequest(
            CreateSubject($"{holder.Role} {holder.Name}"), key, HashAlgorithmName.SHA256);
        var extensions = request.CertificateExtensions;
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        extensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        extensions.Add(new X509SubjectKeyIdentifierExtension(key, critical: false));
        extensions.Add(CreateAlternativeNames(holder));
        return request;
    }

    private static X500DistinguishedName CreateSubject(string commonName)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(commonName[..Math.Min(commonName.Length, MaxCommonNameLength)]);
        return subject.Build();
    }

    private static X509Extension CreateAlternativeNames(CertificateHolder holder)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri(holder.Identity));
        foreach (var host in holder.Hosts)
        {
            // An IP address is also written as a DNS name, because HAProxy matches no other kind.
            names.AddDnsName(host);
            if (CertificateHolder.ParseIpAddress(host) is { } address)
            {
                names.AddIpAddress(address);
            }
        }

        return names.Build();
    }
}
