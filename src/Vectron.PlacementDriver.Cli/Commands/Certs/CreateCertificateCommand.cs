using System.CommandLine;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Reports;

namespace Vectron.PlacementDriver.Cli.Commands.Certs;

/// <summary>
/// <c>certs create-node</c> and the commands for the other roles. A certificate and its key share one file, so that one
/// rename replaces both.
/// </summary>
internal static class CreateCertificateCommand
{
    private static readonly Option<bool> Overwrite = new("--overwrite") { Description = "Replace existing files" };

    /// <summary>Builds the command for a node.</summary>
    public static Command BuildForNode()
    {
        var id = new Argument<ulong>("id") { Description = "The node's -node-id" };
        var hosts = new Argument<string[]>("host")
        {
            Description = "Each host name or IP address that clients dial, such as that of -advertise-grpc-addr",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command("create-node", "Writes a node's certificate and key to node-ID.pem") { id, hosts };
        return AddOptionsAndAction(command, (parsed, clusterId) =>
            [CertificateHolder.ForNode(clusterId, parsed.GetValue(id), GetValues(parsed, hosts))]);
    }

    /// <summary>Builds the command for a role of clients.</summary>
    public static Command BuildForClients(string role, string argumentName, string argumentDescription)
    {
        var names = new Argument<string[]>(argumentName)
        {
            Description = argumentDescription,
            Arity = ArgumentArity.OneOrMore,
        };
        var fileName = $"{role}-{argumentName.ToUpperInvariant()}.pem";
        var description = $"Writes each {role}'s certificate and key to {fileName}";
        var command = new Command($"create-{role}", description) { names };
        return AddOptionsAndAction(command, (parsed, clusterId) =>
            [.. GetValues(parsed, names).Select(name => CertificateHolder.ForClient(clusterId, role, name))]);
    }

    private static Command AddOptionsAndAction(
        Command command, Func<ParseResult, ulong, CertificateHolder[]> getHolders)
    {
        command.Options.Add(CertsOptions.Dir);
        command.Options.Add(CertsOptions.CaKey);
        command.Options.Add(CertsOptions.ClusterId);
        command.Options.Add(CertsOptions.Days);
        command.Options.Add(Overwrite);
        return command.WithOfflineReport(parsed => Run(parsed, getHolders(parsed, CertsOptions.GetClusterId(parsed))));
    }

    private static string[] GetValues(ParseResult parsed, Argument<string[]> argument)
    {
        // The parser takes an unknown option for one more value.
        var values = parsed.GetRequiredValue(argument);
        return Array.Find(values, value => value.StartsWith('-')) is { } option
            ? throw new UsageException($"unknown option '{option}'")
            : values;
    }

    private static CertificatesReport Run(ParseResult parsed, CertificateHolder[] holders)
    {
        var lifetime = CertsOptions.GetLifetime(parsed, CertsOptions.Days);
        var directory = CertsOptions.GetDirectory(parsed);
        var paths = Array.ConvertAll(holders, holder => Path.Combine(directory, holder.FileName));
        var mayOverwrite = parsed.GetValue(Overwrite);
        EnsureWritable(paths, mayOverwrite, CertsOptions.GetAuthorityPaths(parsed).Key);

        using var authority = CertsOptions.LoadAuthority(parsed, lifetime);
        var files = holders.Zip(paths, (holder, path) =>
            new PemWriter.Content(path, authority.IssueWithNewKey(holder, lifetime), IsSecret: true));
        if (mayOverwrite)
        {
            PemWriter.Replace([.. files]);
        }
        else
        {
            PemWriter.Create([.. files]);
        }

        return CertificatesReport.Of(paths, TimeProvider.System);
    }

    private static void EnsureWritable(string[] paths, bool mayOverwrite, string authorityKeyPath)
    {
        // Some file systems ignore letter case.
        var samePaths = paths.GroupBy(path => path, StringComparer.OrdinalIgnoreCase);
        if (samePaths.FirstOrDefault(group => group.Count() > 1) is { } repeated)
        {
            throw new UsageException($"two of the names would share {repeated.Key}");
        }

        foreach (var path in paths.Where(Path.Exists))
        {
            if (Path.GetFullPath(path) == Path.GetFullPath(authorityKeyPath))
            {
                throw new RefusedException($"{path} is the authority's key, which is never overwritten");
            }

            if (!mayOverwrite)
            {
                throw new RefusedException($"{path} exists; nothing was written. To replace it, add --overwrite");
            }
        }
    }
}
