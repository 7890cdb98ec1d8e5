using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands.Certs;

/// <summary>The options that the subcommands of <c>certs</c> share.</summary>
internal static class CertsOptions
{
    private const string ClusterIdVariable = "VECTRON_PD_CLUSTER_ID";
    private const int MaxDays = 36_500;

    /// <summary>The directory of the certificates.</summary>
    public static Option<string> Dir { get; } = new("--dir")
    {
        Description = "Directory of the certificates, with the authority's in ca.pem",
        DefaultValueFactory = _ => "tls",
        HelpName = "directory",
        Validators = { PathArguments.RejectEmpty },
    };

    /// <summary>The authority's key.</summary>
    public static Option<string> CaKey { get; } = new("--ca-key")
    {
        Description = "The authority's private key (default: ca.key in the directory)",
        HelpName = "file",
        Validators = { PathArguments.RejectEmpty },
    };

    /// <summary>The lifetime of a holder's certificate.</summary>
    public static Option<int> Days { get; } = CreateDaysOption(defaultDays: 365);

    /// <summary>The cluster of a new certificate.</summary>
    public static Option<ulong?> ClusterId { get; } = new("--cluster-id")
    {
        Description = $"The nodes' -cluster-id (default: {ClusterIdVariable}, else that of the directory, else 1)",
        HelpName = "number",
    };

    /// <summary>Creates the option for a lifetime.</summary>
    public static Option<int> CreateDaysOption(int defaultDays) => new("--days")
    {
        Description = "Days until it expires",
        DefaultValueFactory = _ => defaultDays,
        HelpName = "number",
    };

    /// <summary>The value of an option for a lifetime.</summary>
    /// <exception cref="UsageException">It is out of bounds.</exception>
    public static TimeSpan GetLifetime(ParseResult parsed, Option<int> option)
    {
        var days = parsed.GetValue(option);
        return days is >= 1 and <= MaxDays
            ? TimeSpan.FromDays(days)
            : throw new UsageException($"{option.Name} is {days}, must be from 1 to {MaxDays}");
    }

    /// <summary>The cluster's id, from the command line, the environment or the directory's certificates.</summary>
    /// <exception cref="UsageException">It is not a positive number, or the directory has several.</exception>
    public static ulong GetClusterId(ParseResult parsed)
    {
        if (parsed.GetValue(ClusterId) is { } typed)
        {
            return ValidateClusterId(typed);
        }

        var text = Environment.GetEnvironmentVariable(ClusterIdVariable);
        if (string.IsNullOrWhiteSpace(text))
        {
            return FindClusterId(GetDirectory(parsed)) ?? 1;
        }

        return ulong.TryParse(text, CultureInfo.InvariantCulture, out var id) && id > 0
            ? id
            : throw new UsageException($"{ClusterIdVariable} is '{text}', must be a whole number of at least 1");
    }

    /// <summary>Returns a cluster id that was typed.</summary>
    /// <exception cref="UsageException">It is 0.</exception>
    public static ulong ValidateClusterId(ulong id) =>
        id > 0 ? id : throw new UsageException($"{ClusterId.Name} is 0, must be at least 1");

    /// <summary>The directory of the certificates.</summary>
    /// <exception cref="UsageException">A global option names a file, which would be ignored.</exception>
    public static string GetDirectory(ParseResult parsed)
    {
        Option[] fileOptions = [GlobalOptions.Ca, GlobalOptions.Cert, GlobalOptions.Key];
        if (Array.Find(fileOptions, option => parsed.GetResult(option) is not null) is { } typed)
        {
            throw new UsageException($"{typed.Name} is for calls to the driver: certs takes --dir and --ca-key");
        }

        return parsed.GetRequiredValue(Dir);
    }

    /// <summary>Returns the paths of a directory's certificates, and warns of those that are left out.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="advice">What to do about certificates that are left out.</param>
    public static string[] FindCertificates(string directory, string advice)
    {
        var paths = CertificateFile.FindAll(directory);
        var omissions = SkippedCertificates.Describe(directory).ToArray();
        foreach (var omission in omissions)
        {
            CommandOutput.WriteNote($"warning: {omission}");
        }

        if (omissions.Length > 0)
        {
            CommandOutput.WriteNote(advice);
        }

        return paths;
    }

    /// <summary>The path of the authority's certificate.</summary>
    public static string GetAuthorityCertificatePath(ParseResult parsed) =>
        Path.Combine(GetDirectory(parsed), "ca.pem");

    /// <summary>The paths of the authority's certificate and key.</summary>
    public static (string Certificate, string Key) GetAuthorityPaths(ParseResult parsed)
    {
        var keyPath = parsed.GetValue(CaKey) ?? Path.Combine(GetDirectory(parsed), "ca.key");
        return (GetAuthorityCertificatePath(parsed), keyPath);
    }

    /// <summary>Reads the authority, and warns if it expires before the lifetime of a new certificate ends.</summary>
    public static Authority LoadAuthority(ParseResult parsed, TimeSpan lifetime)
    {
        var (certificatePath, keyPath) = GetAuthorityPaths(parsed);
        var authority = Authority.Load(certificatePath, keyPath, TimeProvider.System);
        if (authority.Expiry < TimeProvider.System.GetUtcNow() + lifetime)
        {
            var expiry = Display.FormatTime(authority.Expiry.ToUnixTimeMilliseconds());
            CommandOutput.WriteNote($"warning: the authority expires at {expiry}, and its certificates with it");
        }

        return authority;
    }

    // Returns null if no certificate in the directory names a cluster.
    private static ulong? FindClusterId(string directory)
    {
        if (!Directory.Exists(directory))
        {
            return null;
        }

        var ids = CertificateFile.FindAll(directory).Select(TryReadClusterId).OfType<ulong>().Distinct().ToArray();
        if (ids.Length > 1)
        {
            throw new UsageException(
                $"{directory} has certificates for the clusters {string.Join(", ", ids)}: give {ClusterId.Name}");
        }

        return ids is [var id] ? id : null;
    }

    // A damaged file must not stop the command that replaces it.
    private static ulong? TryReadClusterId(string path)
    {
        try
        {
            return CertificateFile.Read(path).Holder?.ClusterId;
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            CommandOutput.WriteNote($"warning: the cluster of a file is unknown: {failure.Message}");
            return null;
        }
    }
}
