using System.CommandLine;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;

namespace Vectron.PlacementDriver.Cli.Commands.Certs;

/// <summary><c>certs</c>: groups the commands for certificates, and runs <c>create-ca</c> and <c>list</c>.</summary>
internal static class CertsCommand
{
    private static readonly Option<int> AuthorityDays = CertsOptions.CreateDaysOption(defaultDays: 3650);

    /// <summary>Builds the command.</summary>
    public static Command Build() => new("certs", "Creates, lists and renews certificates for TLS; needs no cluster")
    {
        new Command("create-ca", "Creates the authority that signs all other certificates; never overwrites one")
        {
            CertsOptions.Dir, CertsOptions.CaKey, AuthorityDays,
        }.WithOfflineReport(CreateAuthority),
        CreateCertificateCommand.BuildForNode(),
        CreateCertificateCommand.BuildForClients(
            CertificateHolder.WorkerRole,
            argumentName: "address",
            "Each worker's -raft-addr, or a reranker's gRPC address"),
        BuildForNamedClients("gateway"),
        BuildForNamedClients("viewer"),
        BuildForNamedClients("scrubber"),
        BuildForNamedClients("backup"),
        BuildForNamedClients("tenant-admin"),
        BuildForNamedClients("operator"),
        new Command("list", "Lists identities and expiry dates; exits with 7 if a file is expired or unusable")
        {
            CertsOptions.Dir,
        }.WithOfflineReport(List),
        RenewCertificatesCommand.Build(),
    };

    private static Command BuildForNamedClients(string role) =>
        CreateCertificateCommand.BuildForClients(role, argumentName: "name", $"Each {role}'s name, for the audit log");

    private static CertificatesReport CreateAuthority(ParseResult parsed)
    {
        var (certificatePath, keyPath) = CertsOptions.GetAuthorityPaths(parsed);
        var lifetime = CertsOptions.GetLifetime(parsed, AuthorityDays);
        Authority.Create(certificatePath, keyPath, lifetime, TimeProvider.System);
        CommandOutput.WriteHint($"Keep {keyPath} secret, and back it up: it can sign any identity.");
        return CertificatesReport.Of([certificatePath], TimeProvider.System);
    }

    private static CertificatesReport List(ParseResult parsed)
    {
        var directory = CertsOptions.GetDirectory(parsed);
        var authorityPath = CertsOptions.GetAuthorityCertificatePath(parsed);
        var paths = CertsOptions.FindCertificates(
            directory, advice: "Those files may have expired. To list a subfolder, give it with --dir.");
        var report = CertificatesReport.Of(paths, TimeProvider.System, authorityPath);
        if (report is { Certificates.IsEmpty: true, Problems.IsEmpty: true })
        {
            throw new NotFoundException($"{directory} has no certificate in a .pem or .crt file");
        }

        if (!File.Exists(authorityPath))
        {
            var problem = Directory.Exists(authorityPath) ? "is a folder" : "does not exist";
            CommandOutput.WriteNote($"warning: {authorityPath} {problem}, so no signature was checked");
        }

        return report;
    }
}
