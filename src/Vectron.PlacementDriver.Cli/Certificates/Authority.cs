using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>A certificate authority with its private key. Another tool may have made it.</summary>
internal sealed class Authority : IDisposable
{
    private const string StartOver = "If 'certs create-ca' was interrupted, move its files away and run it again";

    // A new certificate must also be valid on a machine whose clock is behind.
    private static readonly TimeSpan Backdating = TimeSpan.FromHours(1);

    private readonly X509Certificate2 certificate;
    private readonly TimeProvider time;

    private Authority(X509Certificate2 certificate, TimeProvider time)
    {
        this.certificate = certificate;
        this.time = time;
    }

    /// <summary>When the authority expires.</summary>
    public DateTimeOffset Expiry => certificate.NotAfter;

    /// <summary>Creates an authority, and writes its two files.</summary>
    /// <exception cref="RefusedException">One of the files exists.</exception>
    public static void Create(string certificatePath, string keyPath, TimeSpan lifetime, TimeProvider time)
    {
        if (DescribeLoneKey(certificatePath, keyPath) is { } problem)
        {
            throw new RefusedException($"an authority is never overwritten. {problem}");
        }

        if (IsEmpty(keyPath))
        {
            throw new RefusedException($"an authority is never overwritten. {DescribeEmptyKey(keyPath)}");
        }

        if (Array.Find([certificatePath, keyPath], Path.Exists) is { } existing)
        {
            throw new RefusedException(
                $"{existing} exists, and an authority is never overwritten. For a new one, use another --dir");
        }

        var now = time.GetUtcNow();
        using var key = CertificateRequests.CreateKey();
        using var created = CertificateRequests.ForAuthority(key).CreateSelfSigned(now - Backdating, now + lifetime);
        PemWriter.Create(
            new PemWriter.Content(keyPath, key.ExportPkcs8PrivateKeyPem(), IsSecret: true),
            new PemWriter.Content(certificatePath, created.ExportCertificatePem(), IsSecret: false));
    }

    /// <summary>Reads an authority. If the certificate file holds several, the key selects one.</summary>
    /// <exception cref="UsageException">A file is missing, or the key belongs to no authority in the file.</exception>
    /// <exception cref="RefusedException">The authority has expired.</exception>
    public static Authority Load(string certificatePath, string keyPath, TimeProvider time)
    {
        var problem = Array.Find([certificatePath, keyPath], Directory.Exists) is { } folder
            ? $"{folder} {InputFile.FolderProblem}"
            : DescribeLoneKey(certificatePath, keyPath);
        if (problem is not null)
        {
            throw new UsageException(problem);
        }

        if (!File.Exists(certificatePath))
        {
            throw new UsageException($"{certificatePath} does not exist: give --dir, or run 'certs create-ca' first");
        }

        if (!File.Exists(keyPath))
        {
            // The value is not shown, because it may be the key itself.
            throw new UsageException("the authority's key does not exist: give its file's path with --ca-key");
        }

        var keyPem = PemFile.Read(keyPath);
        if (keyPem.Length == 0)
        {
            throw new UsageException(DescribeEmptyKey(keyPath));
        }

        var candidates = CertificateFile.Read(certificatePath).Certificates.Where(PemFile.IsAuthority).ToList();
        var match = candidates
            .OrderByDescending(candidate => candidate.NotAfter)
            .Select(candidate => PemFile.TryAttachKey(candidate, keyPem))
            .FirstOrDefault(withKey => withKey is not null);
        if (match is null)
        {
            candidates.ForEach(candidate => PemFile.RequireSupportedKey(candidate, certificatePath));
            throw new UsageException(
                $"{keyPath} does not hold the unencrypted private key of an authority in {certificatePath}");
        }

        var authority = new Authority(match, time);
        if (authority.Expiry <= time.GetUtcNow())
        {
            var expiry = Display.FormatTime(authority.Expiry.ToUnixTimeMilliseconds());
            throw new RefusedException($"the authority in {certificatePath} expired at {expiry}: create a new one");
        }

        return authority;
    }

    /// <summary>Creates a key and its certificate, and returns both as one PEM text.</summary>
    public string IssueWithNewKey(CertificateHolder holder, TimeSpan lifetime)
    {
        using var key = CertificateRequests.CreateKey();
        return $"{Issue(holder, new PublicKey(key), lifetime)}\n{key.ExportPkcs8PrivateKeyPem()}";
    }

    /// <summary>Returns a certificate for a key, as PEM. It expires with the authority at the latest.</summary>
    /// <param name="holder">Whom the certificate names.</param>
    /// <param name="key">The holder's key.</param>
    /// <param name="lifetime">How long the certificate is valid.</param>
    /// <param name="issuedUnixMs">The time of issue for revocations; null for now.</param>
    public string Issue(CertificateHolder holder, PublicKey key, TimeSpan lifetime, long? issuedUnixMs = null)
    {
        var request = CertificateRequests.ForHolder(holder, key);
        if (certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is { } keyId)
        {
            request.CertificateExtensions.Add(
                X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(keyId));
        }

        using var ecdsaKey = certificate.GetECDsaPrivateKey();
        using var rsaKey = certificate.GetRSAPrivateKey();
        var signer = ecdsaKey is not null
            ? X509SignatureGenerator.CreateForECDsa(ecdsaKey)
            : X509SignatureGenerator.CreateForRSA(rsaKey!, RSASignaturePadding.Pkcs1);
        var now = time.GetUtcNow();
        var expiry = now + lifetime < Expiry ? now + lifetime : Expiry;
        var serialNumber = IssueTime.CreateSerialNumber(issuedUnixMs ?? now.ToUnixTimeMilliseconds());
        using var issued = request.Create(certificate.SubjectName, signer, now - Backdating, expiry, serialNumber);

        // An intermediate authority follows the certificate, so that others need to know only the root.
        var issuedPem = issued.ExportCertificatePem();
        return PemFile.IsRoot(certificate) ? issuedPem : $"{issuedPem}\n{certificate.ExportCertificatePem()}";
    }

    /// <summary>Whether this authority signed a certificate, which may have expired.</summary>
    public bool HasSigned(X509Certificate2 other)
    {
        using var chain = new X509Chain { ChainPolicy = TlsConnector.CreateOfflinePolicy() };
        chain.ChainPolicy.CustomTrustStore.Add(certificate);

        // The chain as a whole is invalid if the authority is an intermediate one, so only its first link counts.
        _ = chain.Build(other);
        if (chain.ChainElements is not [var leaf, var issuer, ..])
        {
            return false;
        }

        var isForged = leaf.ChainElementStatus.Any(status => status.Status == X509ChainStatusFlags.NotSignatureValid);
        return !isForged && issuer.Certificate.RawData.SequenceEqual(certificate.RawData);
    }

    /// <inheritdoc/>
    public void Dispose() => certificate.Dispose();

    // The key gets its name first, so an interrupted creation can leave it alone. But it may also be a key in use,
    // whose certificate was lost, so the advice is never to delete it.
    private static string? DescribeLoneKey(string certificatePath, string keyPath)
    {
        var hasCertificate = Path.Exists(certificatePath) && !IsEmpty(certificatePath);
        if (hasCertificate || !File.Exists(keyPath))
        {
            return null;
        }

        return $"{keyPath} exists, but {certificatePath} is missing or empty: check --dir, or restore it. {StartOver}";
    }

    private static string DescribeEmptyKey(string keyPath) => $"{keyPath} is empty: restore it. {StartOver}";

    private static bool IsEmpty(string path) => new FileInfo(path) is { Exists: true, Length: 0 };
}
