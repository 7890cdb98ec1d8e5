using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Commands.Access;

/// <summary><c>access create-token</c>: writes a token to a private file, and its hash to the nodes' list.</summary>
internal static class CreateTokenCommand
{
    private static readonly Argument<string> Role = new("role")
    {
        Description = Choices.Describe([.. CertificateHolder.ClientRoles]),
    };

    private static readonly Argument<string> Name = new("name")
    {
        Description = "The holder's name, for the audit log; for a worker, its -raft-addr",
    };

    private static readonly Option<string> Dir = new("--dir")
    {
        Description = "Directory of the token, and of the list 'tokens' for the nodes' -auth-tokens",
        DefaultValueFactory = _ => "tls",
        HelpName = "directory",
        Validators = { PathArguments.RejectEmpty },
    };

    private static readonly Option<bool> Overwrite = new("--overwrite")
    {
        Description = "Replace the token, and drop the other tokens of this role and name from the list",
    };

    private static readonly Option<bool> KeepOld = new("--keep-old")
    {
        Description = "Replace the token's file, but keep the old token in the list, so that both work",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command(
        "create-token", "Writes a token to ROLE-NAME.token, and adds its hash to the file 'tokens'; needs no cluster")
    {
        Role, Name, Dir, Overwrite, KeepOld,
    }.WithOfflineReport(Run);

    private static TokenReport Run(ParseResult parsed)
    {
        var holder = GetHolder(parsed);
        var directory = parsed.GetRequiredValue(Dir);
        var tokenPath = Path.Combine(directory, Path.ChangeExtension(holder.FileName, ".token"));
        var listPath = Path.Combine(directory, "tokens");
        var mayOverwrite = parsed.GetValue(Overwrite) || parsed.GetValue(KeepOld);
        var dropsOld = parsed.GetValue(Overwrite) && !parsed.GetValue(KeepOld);
        using var listLock = LockList(directory, listPath);
        if (!mayOverwrite && Path.Exists(tokenPath))
        {
            throw new RefusedException(
                $"{tokenPath} exists; nothing was written. To replace it, add --overwrite or --keep-old");
        }

        var token = IssueTime.CreateToken(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(token)));
        var oldLines = Path.Exists(listPath) ? FileSizeLimit.TokenList.ReadLines(listPath).ToArray() : [];
        var lines = oldLines.Where(line => !(dropsOld && IsLineOf(holder, line)))
            .Append($"{holder.Role} {holder.Name} {hash}");
        PemWriter.Replace(
            new PemWriter.Content(tokenPath, token, IsSecret: true),
            new PemWriter.Content(ResolveLink(listPath), string.Join('\n', lines), IsSecret: false));
        return new TokenReport(holder.Role, holder.Name, tokenPath, listPath);
    }

    // Two commands that read the same list would each drop the other's line.
    private static FileStream LockList(string directory, string listPath)
    {
        Directory.CreateDirectory(directory);
        try
        {
            return new FileStream(
                listPath + ".lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0,
                FileOptions.DeleteOnClose);
        }
        catch (IOException failure)
        {
            throw new RefusedException(
                $"{listPath} cannot be locked, so nothing was written. Make one token at a time. {failure.Message}");
        }
    }

    private static CertificateHolder GetHolder(ParseResult parsed)
    {
        var (role, name) = (parsed.GetRequiredValue(Role), parsed.GetRequiredValue(Name));
        if (!CertificateHolder.ClientRoles.Contains(role))
        {
            throw new UsageException($"the role '{role}' must be {Role.Description}");
        }

        // The parser takes an unknown option for a value.
        if (name.StartsWith('-'))
        {
            throw new UsageException($"unknown option '{name}'");
        }

        // A token names no cluster.
        return CertificateHolder.ForClient(clusterId: 0, role, name);
    }

    private static bool IsLineOf(CertificateHolder holder, string line) =>
        line.Split((char[])[' ', '\t', '\uFEFF'], StringSplitOptions.RemoveEmptyEntries) is [var role, var name, _]
        && role.Equals(holder.Role, StringComparison.OrdinalIgnoreCase)
        && name == holder.Name;

    private static string ResolveLink(string path) =>
        new FileInfo(path) is { LinkTarget: not null } link
            ? link.ResolveLinkTarget(returnFinalTarget: true)!.FullName
            : path;
}
