using System.CommandLine;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Platform.Certificates;

namespace Vectron.PlacementDriver.Cli.Commands.Certs;

/// <summary><c>certs renew</c>: replaces certificates with new ones for the same holders.</summary>
internal static class RenewCertificatesCommand
{
    private static readonly Argument<string[]> Files = new("file")
    {
        Description = "Paths of the certificates (default: all in the directory that have an identity)",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<ulong?> NewClusterId = new(CertsOptions.ClusterId.Name)
    {
        Description = "Change the identities to this cluster, as after a restore under a new id",
        HelpName = "number",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command(
        "renew", "Replaces certificates, and the keys in their files, with new ones; never the authority")
    {
        Files, CertsOptions.Dir, CertsOptions.CaKey, NewClusterId, CertsOptions.Days,
    }.WithOfflineReport(Run);

    private static CertificatesReport Run(ParseResult parsed)
    {
        var lifetime = CertsOptions.GetLifetime(parsed, CertsOptions.Days);
        ulong? newClusterId = parsed.GetValue(NewClusterId) is { } id ? CertsOptions.ValidateClusterId(id) : null;
        using var authority = CertsOptions.LoadAuthority(parsed, lifetime);
        var files = ReadFiles(parsed);
        foreach (var file in files)
        {
            EnsureRenewable(file, authority);
        }

        List<PemWriter.Content> renewed = [];
        foreach (var file in files)
        {
            var holder = file.Holder! with
            {
                ClusterId = newClusterId ?? file.Holder.ClusterId,
                Hosts = [.. file.Holder.Hosts.Select(CertificateHolder.RemoveFinalDot).Distinct()],
            };

            // A key in a file of its own stays, because two files cannot be replaced at once. It keeps its time of
            // issue, so that a renewal does not make a revoked key work again.
            var old = file.Certificates[0];
            var pem = file.HasKey
                ? authority.IssueWithNewKey(holder, lifetime)
                : authority.Issue(holder, old.PublicKey, lifetime, IssueTime.Of(old));
            var realPath = new FileInfo(file.Path).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? file.Path;
            renewed.Add(new PemWriter.Content(realPath, pem, IsSecret: file.HasKey));
        }

        PemWriter.Replace([.. renewed]);
        return CertificatesReport.Of(files.Select(file => file.Path), TimeProvider.System);
    }

    private static CertificateFile[] ReadFiles(ParseResult parsed)
    {
        if (parsed.GetValue(Files) is { Length: > 0 } paths)
        {
            if (Array.Find(paths, path => !File.Exists(path)) is { } missing)
            {
                var problem = Directory.Exists(missing) ? "is a folder, not a file" : "is not a file";
                throw new UsageException($"'{missing}' {problem}; nothing was renewed");
            }

            return Array.ConvertAll(paths, CertificateFile.Read);
        }

        var directory = CertsOptions.GetDirectory(parsed);
        const string Advice = "Replace those files with renewed copies, or name them: vectron-pd certs renew FILE";
        var files = CertsOptions.FindCertificates(directory, Advice).Select(CertificateFile.Read)
            .Where(file => file.Holder is not null)
            .ToArray();
        return files.Length > 0 ? files : throw new NotFoundException($"{directory} has no certificate to renew");
    }

    private static void EnsureRenewable(CertificateFile file, Authority authority)
    {
        if (file.Holder is null)
        {
            throw new RefusedException(
                $"{file.Path} is not for a node, worker, gateway or operator; nothing was renewed");
        }

        // Otherwise, whoever can put a file into the directory could have any identity signed.
        if (!authority.HasSigned(file.Certificates[0]))
        {
            throw new RefusedException(
                $"{file.Path} was not signed by this authority; nothing was renewed. Remove it, or name the files");
        }
    }
}
