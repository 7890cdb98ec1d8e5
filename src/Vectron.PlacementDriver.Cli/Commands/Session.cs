using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>The context of one command invocation: the parsed command line and a client for the driver.</summary>
internal sealed record Session(ParseResult ParseResult, PlacementDriverClient Client)
{
    private const int MaxClaimLength = 255;

    /// <summary>The client's admin API.</summary>
    public PlacementDriverAdmin Admin => Client.Admin;

    /// <summary>Whether to write JSON, for scripts.</summary>
    public bool IsJsonOutput => GlobalOptions.IsJsonOutput(ParseResult);

    /// <summary>How long a call may take.</summary>
    public TimeSpan Timeout => GetDuration(GlobalOptions.Timeout);

    /// <summary>Returns <see cref="Timeout"/> if the command line sets it; otherwise the given default.</summary>
    /// <param name="defaultTimeout">The default timeout; must be positive.</param>
    public TimeSpan GetTimeoutOrDefault(TimeSpan defaultTimeout) =>
        IsGiven(GlobalOptions.Timeout) ? Timeout : defaultTimeout;

    /// <summary>The current user and machine, as recorded in the cluster's history.</summary>
    public static string OperatorName => $"{Environment.UserName}@{Environment.MachineName}";

    /// <summary>Creates a client with the options of a command line.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="addresses">The nodes' addresses, as host:port.</param>
    public static PlacementDriverClient CreateClient(ParseResult parsed, ImmutableArray<string> addresses) =>
        new(new PlacementDriverClientOptions
        {
            Addresses = addresses,
            CallTimeout = ParseDuration(parsed, GlobalOptions.Timeout),
            Security = GlobalOptions.GetSecurity(parsed),

            // Metadata holds only ASCII.
            ClaimedName = string.Concat(
                OperatorName.Take(MaxClaimLength).Select(letter => letter is >= ' ' and <= '~' ? letter : '?')),
        });

    /// <summary>Creates a client for a single node; the caller disposes of it.</summary>
    public PlacementDriverClient CreateNodeClient(string address) => CreateClient(ParseResult, [address]);

    /// <summary>The value of an option.</summary>
    public T? Get<T>(Option<T> option) => ParseResult.GetValue(option);

    /// <summary>The value of an optional argument.</summary>
    public T? Get<T>(Argument<T> argument) => ParseResult.GetValue(argument);

    /// <summary>The value of a required argument.</summary>
    public T GetRequired<T>(Argument<T> argument) => ParseResult.GetRequiredValue(argument);

    /// <summary>Whether the operator typed an option. A default value does not count.</summary>
    public bool IsGiven(Option option) => ParseResult.GetResult(option) is { Implicit: false };

    /// <summary>The value of a duration option, which must have a default and a validator.</summary>
    public TimeSpan GetDuration(Option<string> option) => ParseDuration(ParseResult, option);

    /// <summary>The value of a count option; 0 if it is not given, which makes the driver use its default.</summary>
    /// <exception cref="UsageException">The operator typed 0, which the driver would take for "not given".</exception>
    public int GetCountOrZero(Option<int?> option) => Get(option) switch
    {
        null => 0,
        0 => throw new UsageException($"{option.Name} is 0, must be at least 1"),
        int count => count,
    };

    /// <summary>Fetches the cluster's status.</summary>
    public Task<GetClusterStatusResponse> FetchStatusAsync(CancellationToken cancellationToken) =>
        new StatusReader(this, Timeout).ReadLinearizableAsync(attemptTimeout: null, cancellationToken);

    /// <summary>Fetches the cluster's status without the counts and the health, which are costly.</summary>
    public Task<GetClusterStatusResponse> FetchNodesAsync(CancellationToken cancellationToken) =>
        new StatusReader(this, Timeout, skipsHealth: true)
            .ReadLinearizableAsync(attemptTimeout: null, cancellationToken);

    /// <summary>Like <see cref="FetchNodesAsync"/>, but works without a leader, and may be outdated.</summary>
    public Task<GetClusterStatusResponse> FetchLocalNodesAsync(CancellationToken cancellationToken) =>
        new StatusReader(this, Timeout, skipsHealth: true).ReadLocalAsync(cancellationToken);

    /// <summary>Fetches the best-connected node's status. This works without a leader, but may be outdated.</summary>
    public async Task<GetClusterStatusResponse> FetchLocalStatusAsync(CancellationToken cancellationToken)
    {
        var status = await new StatusReader(this, Timeout).ReadLocalAsync(cancellationToken);
        return await new MemberListCheck(this, Timeout).CorrectAsync(status, cancellationToken);
    }

    /// <summary>Like <see cref="FetchLocalNodesAsync"/>, but warns if the members may be out of date.</summary>
    public async Task<GetClusterStatusResponse> FetchMembersAsync(CancellationToken cancellationToken)
    {
        var status = await FetchLocalNodesAsync(cancellationToken);
        var check = new MemberListCheck(this, Timeout, skipsHealth: true);
        return await check.CorrectOrWarnAsync(status, cancellationToken);
    }

    /// <summary>Fetches the pauses and the freeze.</summary>
    public Task<GetSchedulingResponse> FetchSchedulingAsync(CancellationToken cancellationToken) =>
        SchedulingReader.FetchPausesAndFreezeAsync(Admin, cancellationToken);

    private static TimeSpan ParseDuration(ParseResult parsed, Option<string> option) =>
        Durations.Parse(parsed.GetValue(option))!.Value;
}
