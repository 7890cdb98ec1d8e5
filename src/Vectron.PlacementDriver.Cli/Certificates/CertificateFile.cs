using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>The content of a PEM file.</summary>
/// <param name="Path">The file's path.</param>
/// <param name="Certificates">Its certificates, in order; empty if it holds only a key.</param>
/// <param name="HasKey">Whether it holds a private key.</param>
/// <param name="HasMatchingKey">Whether that key is intact, unencrypted, and belongs to the certificate.</param>
internal sealed record CertificateFile(
    string Path, ImmutableArray<X509Certificate2> Certificates, bool HasKey, bool HasMatchingKey)
{
    /// <summary>The holder that the first certificate names; null if it names none.</summary>
    public CertificateHolder? Holder =>
        Certificates is [var first, ..] && !PemFile.IsAuthority(first) ? CertificateHolder.Read(first) : null;

    /// <summary>Returns the paths of a directory's files that are named like a certificate, in order.</summary>
    /// <exception cref="UsageException">The directory does not exist.</exception>
    public static string[] FindAll(string directory)
    {
        if (!Directory.Exists(directory))
        {
            var problem = File.Exists(directory) ? "is not a directory" : "does not exist";
            throw new UsageException($"{directory} {problem}: give the certificates' directory with --dir");
        }

        return [.. Directory.GetFiles(directory).Where(HasCertificateExtension).Order(StringComparer.Ordinal)];
    }

    /// <summary>Reads a file.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or holds neither a certificate nor a key.</exception>
    public static CertificateFile Read(string path)
    {
        InputFile.ThrowIfMistaken("<file>", path);

        // Opening a named pipe would wait for a writer. Pipes, sockets and devices all have a length of 0.
        var file = new FileInfo(path);
        if ((file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is FileInfo { Length: 0 })
        {
            throw new InvalidDataException($"{path} is empty or not a regular file");
        }

        var text = PemFile.Read(path);
        var certificates = PemFile.Parse(text, path);
        var hasKey = text.Contains("PRIVATE KEY-----", StringComparison.Ordinal);
        var isKeyOnly = hasKey && !text.Contains("CERTIFICATE-----", StringComparison.Ordinal);
        if (certificates.Count == 0 && !isKeyOnly)
        {
            throw new InvalidDataException($"{path} holds no intact certificate in PEM format");
        }

        if (text.AsSpan().Count("-----BEGIN") > text.AsSpan().Count("-----END"))
        {
            throw new InvalidDataException($"{path} is cut off inside a key or a certificate");
        }

        // In a file of authorities, the key may belong to any of them.
        var candidates = certificates.Take(certificates.All(PemFile.IsAuthority) ? certificates.Count : 1);
        var hasMatchingKey = hasKey && candidates.Any(candidate => HasKeyFor(candidate, text));
        return new CertificateFile(path, [.. certificates], hasKey, hasMatchingKey);
    }

    /// <summary>Whether signatures lead from the first certificate, expired or not, to one in another file.</summary>
    public bool LeadsTo(CertificateFile authorities)
    {
        using var chain = new X509Chain { ChainPolicy = TlsConnector.CreateOfflinePolicy() };
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities.Certificates.ToArray());
        chain.ChainPolicy.ExtraStore.AddRange(Certificates.ToArray());

        // The chain as a whole is also invalid if it has expired, or ends at an intermediate authority.
        _ = chain.Build(Certificates[0]);
        return chain.ChainElements
            .TakeWhile(link => link.ChainElementStatus.All(
                status => status.Status != X509ChainStatusFlags.NotSignatureValid))
            .Any(link => authorities.Certificates.Any(known => known.RawData.SequenceEqual(link.Certificate.RawData)));
    }

    /// <summary>Whether <see cref="FindAll"/> takes a file for a certificate.</summary>
    public static bool HasCertificateExtension(string path) =>
        System.IO.Path.GetExtension(path).ToUpperInvariant() is ".PEM" or ".CRT";

    private static bool HasKeyFor(X509Certificate2 certificate, string text)
    {
        using var withKey = PemFile.TryAttachKey(certificate, text);
        return withKey is not null;
    }
}
