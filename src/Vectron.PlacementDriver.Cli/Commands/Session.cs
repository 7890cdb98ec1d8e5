using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>One run of a command: its command line and a client of the driver.</summary>
internal sealed record Session(ParseResult Parsed, PlacementDriverClient Client)
{
    /// <summary>The client's admin API.</summary>
    public PlacementDriverAdmin Admin => Client.Admin;

    /// <summary>Whether to write JSON, for scripts.</summary>
    public bool Json => GlobalOptions.IsJson(Parsed);

    /// <summary>How long a call may take.</summary>
    public TimeSpan Timeout => TimeoutOf(Parsed);

    /// <summary><see cref="Timeout"/> if the command line sets it; otherwise the given default.</summary>
    /// <param name="fallback">The default timeout; must be positive.</param>
    public TimeSpan TimeoutOr(TimeSpan fallback) =>
        Parsed.GetResult(GlobalOptions.Timeout) is { Implicit: false } ? Timeout : fallback;

    /// <summary>The current user and machine, for the history.</summary>
    public static string Operator => $"{Environment.UserName}@{Environment.MachineName}";

    /// <summary>Creates a client with the options of a command line.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="addresses">The nodes' addresses, as host:port.</param>
    public static PlacementDriverClient Connect(ParseResult parsed, ImmutableArray<string> addresses) =>
        new(new PlacementDriverClientOptions
        {
            Addresses = addresses,
            CallTimeout = TimeoutOf(parsed),
            Security = GlobalOptions.SecurityOf(parsed),
        });

    /// <summary>Creates a client for a single node; the caller disposes of it.</summary>
    public PlacementDriverClient ClientOf(string address) => Connect(Parsed, [address]);

    /// <summary>The value of an option.</summary>
    public T? Get<T>(Option<T> option) => Parsed.GetValue(option);

    /// <summary>The value of an optional argument.</summary>
    public T? Get<T>(Argument<T> argument) => Parsed.GetValue(argument);

    /// <summary>The value of a required argument.</summary>
    public T GetRequired<T>(Argument<T> argument) => Parsed.GetRequiredValue(argument);

    private static TimeSpan TimeoutOf(ParseResult parsed) => Durations.Parse(parsed.GetValue(GlobalOptions.Timeout))!.Value;
}
