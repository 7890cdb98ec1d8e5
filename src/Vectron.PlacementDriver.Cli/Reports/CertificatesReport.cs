using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>certs</c>: the files that it wrote or found.</summary>
/// <param name="Certificates">A row for each holder and each authority.</param>
/// <param name="Problems">Why files cannot be read or used. Each problem names its file.</param>
internal sealed record CertificatesReport(
    ImmutableArray<CertificatesReport.CertificateRow> Certificates, ImmutableArray<string> Problems) : Report
{
    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode =>
        Problems.IsEmpty && !Certificates.Any(row => row.Expired) ? ExitCode.Done : ExitCode.No;

    /// <summary>Reads files, and describes them.</summary>
    /// <param name="paths">The files.</param>
    /// <param name="time">The clock that decides what has expired.</param>
    /// <param name="authorityPath">The one of the files that must have signed all holders; null for no check.</param>
    public static CertificatesReport Of(IEnumerable<string> paths, TimeProvider time, string? authorityPath = null)
    {
        List<CertificateFile> files = [];
        List<string> problems = [];
        foreach (var path in paths)
        {
            try
            {
                files.Add(CertificateFile.Read(path));
            }
            catch (Exception failure)
                when (failure is InvalidDataException or IOException or UnauthorizedAccessException)
            {
                problems.Add(failure.Message);
            }
        }

        var authorities = files.Find(file => file.Path == authorityPath);
        problems.AddRange(files.SelectMany(file => FindProblems(file, authorities)));
        var rows = files.SelectMany(file => CreateRows(file, time.GetUtcNow()));
        return new CertificatesReport([.. rows], [.. problems]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = new TextTable("file", "identity", "hosts", "expires", "note");
        foreach (var row in Certificates)
        {
            table.AddTextRow(
                row.File,
                row.Identity ?? row.Subject,
                string.Join(", ", row.Hosts),
                Display.FormatTime(row.ExpiryUnixMs),
                string.Join(", ", GetNotes(row)));
        }

        Display.WriteTable(console, table);
        foreach (var problem in Problems)
        {
            console.WriteLine($"warning: {problem}");
        }
    }

    private static IEnumerable<string> FindProblems(CertificateFile file, CertificateFile? authorities)
    {
        if (file is { Certificates.IsEmpty: false, HasKey: true, HasMatchingKey: false })
        {
            yield return $"{file.Path} holds a key that is damaged, encrypted, or for another certificate";
        }

        if (authorities is not null && file.Holder is not null && !file.LeadsTo(authorities))
        {
            yield return $"{file.Path} was not signed by an authority in {authorities.Path}";
        }
    }

    private static IEnumerable<CertificateRow> CreateRows(CertificateFile file, DateTimeOffset now)
    {
        // A file of authorities may hold several. In a holder's file, the others are its issuers.
        var shown = file.Certificates.All(PemFile.IsAuthority) ? file.Certificates : file.Certificates[..1];
        return shown.Select(certificate => CreateRow(file, certificate, now));
    }

    private static CertificateRow CreateRow(CertificateFile file, X509Certificate2 certificate, DateTimeOffset now)
    {
        var holder = file.Holder;
        var expiry = new DateTimeOffset(certificate.NotAfter);
        return new CertificateRow(
            file.Path,
            holder?.Identity,
            certificate.Subject,
            holder?.Hosts ?? [],
            expiry.ToUnixTimeMilliseconds(),
            Expired: expiry <= now,
            PemFile.IsAuthority(certificate),
            file.HasMatchingKey);
    }

    private static IEnumerable<string> GetNotes(CertificateRow row)
    {
        if (row.Expired)
        {
            yield return "expired";
        }

        if (row.Identity is null)
        {
            yield return row.IsAuthority ? "authority" : "no identity";
        }

        if (row.HasKey)
        {
            yield return "holds the key";
        }
    }

    /// <summary>One certificate. <c>Identity</c> is null for an authority, and if the certificate names none.</summary>
    internal sealed record CertificateRow(
        string File,
        string? Identity,
        string Subject,
        ImmutableArray<string> Hosts,
        long ExpiryUnixMs,
        bool Expired,
        bool IsAuthority,
        bool HasKey);
}
