using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>The options that every command accepts.</summary>
internal static class GlobalOptions
{
    /// <summary>The environment variable that provides the default for <c>--address</c>.</summary>
    public const string AddressVariable = "VECTRON_PD_ADDRESS";

    // The driver's nodes read their own settings from these four environment variables too.
    private const string CaVariable = "VECTRON_PD_TLS_CA";
    private const string CertVariable = "VECTRON_PD_TLS_CERT";
    private const string KeyVariable = "VECTRON_PD_TLS_KEY";
    private const string TokenFileVariable = "VECTRON_PD_TOKEN_FILE";

    private const string DefaultAddress = "localhost:6001";
    private const string JsonFormat = "json";

    /// <summary>The addresses of the driver's nodes.</summary>
    public static Option<string> Address { get; } = new("--address", "-a", "--endpoints")
    {
        Description = $"Addresses of the driver's nodes, host:port, separated by commas; one is enough "
            + $"(default: {AddressVariable}, else {DefaultAddress})",
        HelpName = "host:port,...",
        Recursive = true,
    };

    /// <summary>The certificate authorities to trust. Setting this option turns TLS on.</summary>
    public static Option<string> Ca { get; } = CreateFileOption(
        "--ca", "CA certificates for the driver, PEM; turns TLS on", CaVariable);

    /// <summary>The operator's certificate.</summary>
    public static Option<string> Cert { get; } = CreateFileOption("--cert", "The operator's certificate, PEM", CertVariable);

    /// <summary>The private key of <see cref="Cert"/>.</summary>
    public static Option<string> Key { get; } = CreateFileOption("--key", "The certificate's private key, PEM", KeyVariable);

    /// <summary>A file with a bearer token, in place of <see cref="Cert"/>.</summary>
    public static Option<string> TokenFile { get; } = CreateFileOption(
        "--token-file", "File with a bearer token, in place of a certificate", TokenFileVariable);

    /// <summary>The output format: table or json.</summary>
    public static Option<string> Output { get; } = new("--output", "-o", "-w", "--write-out")
    {
        Description = "Output format: table for people, json for scripts",
        DefaultValueFactory = _ => "table",
        CustomParser = result => Choices.Parse(result, "--output", "table", JsonFormat)[0],
        CompletionSources = { { "table", JsonFormat } },
        Recursive = true,
    };

    /// <summary>How long a call may take.</summary>
    public static Option<string> Timeout { get; } = new("--timeout")
    {
        Description = "Time limit of a call, retries included, for example 500ms, 5s, 2m",
        DefaultValueFactory = _ => "10s",
        HelpName = "time",
        Validators = { result => Durations.Validate("--timeout", result) },
        Recursive = true,
    };

    /// <summary>All global options.</summary>
    public static ImmutableArray<Option> All { get; } = [Address, Ca, Cert, Key, TokenFile, Output, Timeout];

    /// <summary>The driver's addresses, from the command line, the environment or the default.</summary>
    public static ImmutableArray<string> GetAddresses(ParseResult parsed)
    {
        var text = GetAddressText(parsed);
        if (string.IsNullOrWhiteSpace(text))
        {
            return [DefaultAddress];
        }

        // A password in an address is never sent, but reports would repeat it.
        var addresses = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return [.. addresses.Select(SecretText.HideAddressPassword)];
    }

    /// <summary>Warns if the address is given but empty, as when a script's variable is not set.</summary>
    public static void WarnIfAddressIsEmpty(ParseResult parsed)
    {
        if (GetAddressText(parsed) is { } text && string.IsNullOrWhiteSpace(text))
        {
            var source = parsed.GetValue(Address) is null ? AddressVariable : Address.Name;
            CommandOutput.WriteNote($"warning: {source} is empty, so {DefaultAddress} is used");
        }
    }

    /// <summary>The TLS and identity settings; null for plain text.</summary>
    /// <exception cref="UsageException">A certificate or token is given without --ca, only one of --cert and --key
    /// is given, or a path is a folder's or a secret itself.</exception>
    public static ClientSecurity? GetSecurity(ParseResult parsed)
    {
        var certificate = GetFilePath(parsed, Cert, CertVariable);
        var key = GetFilePath(parsed, Key, KeyVariable);
        var token = GetTokenFilePath(parsed);
        var ca = GetFilePath(parsed, Ca, CaVariable);
        var hasCertificate = certificate is not null;
        if (ca is null)
        {
            if (hasCertificate || token is not null)
            {
                throw new UsageException("--cert and --token-file need TLS: give --ca");
            }

            return null;
        }

        var hasKey = key is not null;
        if (hasCertificate != hasKey)
        {
            throw new UsageException("--cert and --key go together: give both, or neither");
        }

        ThrowIfMistaken(parsed, Ca, CaVariable, ca);
        ThrowIfMistaken(parsed, Cert, CertVariable, certificate);
        ThrowIfMistaken(parsed, Key, KeyVariable, key);
        ThrowIfMistaken(parsed, TokenFile, TokenFileVariable, token);
        return new ClientSecurity { CaFile = ca, CertificateFile = certificate, KeyFile = key, TokenFile = token };
    }

    /// <summary>Whether the calls to the driver use TLS.</summary>
    public static bool UsesTls(ParseResult parsed) => GetSecurity(parsed) is not null;

    /// <summary>Whether to write JSON, for scripts. This also works for a command line with errors.</summary>
    public static bool IsJsonOutput(ParseResult parsed) =>
        parsed.GetResult(Output) is { Tokens: [.., var format] }
        && format.Value.Equals(JsonFormat, StringComparison.OrdinalIgnoreCase);

    private static string? GetAddressText(ParseResult parsed) =>
        parsed.GetValue(Address) ?? Environment.GetEnvironmentVariable(AddressVariable);

    private static Option<string> CreateFileOption(string name, string description, string variable) => new(name)
    {
        Description = $"{description} (default: {variable})",
        HelpName = "file",
        Recursive = true,
    };

    private static string? GetFilePath(ParseResult parsed, Option<string> option, string variable)
    {
        var path = parsed.GetValue(option) ?? Environment.GetEnvironmentVariable(variable);
        return string.IsNullOrEmpty(path) ? null : path;
    }

    private static void ThrowIfMistaken(ParseResult parsed, Option<string> option, string variable, string? path)
    {
        var source = parsed.GetValue(option) is null ? variable : option.Name;
        if (InputFile.FindMistake(source, path) is { } mistake)
        {
            throw new UsageException(mistake);
        }
    }

    private static string? GetTokenFilePath(ParseResult parsed)
    {
        // Ignore a token from the environment if --cert names an operator's certificate. A node that gets both grants
        // only the token's rights.
        var isTokenOnCommandLine = parsed.GetValue(TokenFile) is not null;
        if (!isTokenOnCommandLine && OperatorCertificate.IsInFile(parsed.GetValue(Cert)))
        {
            return null;
        }

        return GetFilePath(parsed, TokenFile, TokenFileVariable);
    }
}
