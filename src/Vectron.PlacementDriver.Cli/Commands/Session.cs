using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>The context of one command invocation: the parsed command line and a client for the driver.</summary>
internal sealed record Session(ParseResult ParseResult, PlacementDriverClient Client)
{
    /// <summary>The client's admin API.</summary>
    public PlacementDriverAdmin Admin => Client.Admin;

    /// <summary>Whether to write JSON, for scripts.</summary>
    public bool IsJsonOutput => GlobalOptions.IsJsonOutput(ParseResult);

    /// <summary>How long a call may take.</summary>
    public TimeSpan Timeout => ParseTimeout(ParseResult);

    /// <summary>Returns <see cref="Timeout"/> if the command line sets it; otherwise the given default.</summary>
    /// <param name="defaultTimeout">The default timeout; must be positive.</param>
    public TimeSpan GetTimeoutOrDefault(TimeSpan defaultTimeout) =>
        ParseResult.GetResult(GlobalOptions.Timeout) is { Implicit: false } ? Timeout : defaultTimeout;

    /// <summary>The current user and machine, as recorded in the cluster's history.</summary>
    public static string OperatorName => $"{Environment.UserName}@{Environment.MachineName}";

    /// <summary>Creates a client with the options of a command line.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="addresses">The nodes' addresses, as host:port.</param>
    public static PlacementDriverClient CreateClient(ParseResult parsed, ImmutableArray<string> addresses) =>
        new(new PlacementDriverClientOptions
        {
            Addresses = addresses,
            CallTimeout = ParseTimeout(parsed),
            Security = GlobalOptions.GetSecurity(parsed),
        });

    /// <summary>Creates a client for a single node; the caller disposes of it.</summary>
    public PlacementDriverClient CreateNodeClient(string address) => CreateClient(ParseResult, [address]);

    /// <summary>The value of an option.</summary>
    public T? Get<T>(Option<T> option) => ParseResult.GetValue(option);

    /// <summary>The value of an optional argument.</summary>
    public T? Get<T>(Argument<T> argument) => ParseResult.GetValue(argument);

    /// <summary>The value of a required argument.</summary>
    public T GetRequired<T>(Argument<T> argument) => ParseResult.GetRequiredValue(argument);

    private static TimeSpan ParseTimeout(ParseResult parsed) => Durations.Parse(parsed.GetValue(GlobalOptions.Timeout))!.Value;
}
