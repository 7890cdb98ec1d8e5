using System.CommandLine;
using System.CommandLine.Parsing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>
/// Lets a worker be named by its gRPC address, its raft address or its host. These are replaced with the worker's id
/// before a command runs, so commands see only ids.
/// </summary>
internal static class WorkerReference
{
    /// <summary>The placeholder in the help. It also marks the arguments and options that take a worker.</summary>
    public const string HelpName = "id|address";

    private const int MaxListedWorkers = 5;

    /// <summary>Creates the argument of a command that acts on one worker.</summary>
    public static Argument<string> CreateArgument() => new("worker") { Description = "The worker's id, address or host", HelpName = HelpName };

    /// <summary>Creates an option whose value is a worker.</summary>
    public static Option<T> CreateOption<T>(string name, string description, bool isRequired = false) =>
        new(name) { Description = description, HelpName = HelpName, Required = isRequired };

    /// <summary>Whether a value is meant as an address, and not as a number.</summary>
    public static bool IsAddress(string text) => !text.StartsWith('-') && text.Any(letter => char.IsLetter(letter) || letter is ':' or '.');

    /// <summary>Returns the session with ids in place of addresses. Calls the driver only if there is an address.</summary>
    /// <exception cref="NotFoundException">A given host:port matches no worker.</exception>
    /// <exception cref="UsageException">A given host matches no worker, or several workers match.</exception>
    public static async Task<Session> ResolveAsync(Session session, CancellationToken cancellationToken)
    {
        var parsed = session.ParseResult;

        // Collect the tokens that name a worker by address. They are compared by reference, so that an equal text in
        // another argument is not replaced.
        var addresses = parsed.CommandResult.Children
            .Where(result => result is ArgumentResult { Argument.HelpName: HelpName } or OptionResult { Option.HelpName: HelpName })
            .SelectMany(result => result.Tokens).Where(token => IsAddress(token.Value)).ToHashSet(ReferenceEqualityComparer.Instance);
        if (addresses.Count == 0)
        {
            return session;
        }

        var workers = (await session.Client.ListWorkersAsync(new ListWorkersRequest(), null, cancellationToken)).Value.Workers;
        string[] args = [.. parsed.Tokens.Select(token => addresses.Contains(token) ? FindId(workers, token.Value) : token.Value)];
        return session with { ParseResult = CommandTree.Parse(parsed.RootCommandResult.Command, args) };
    }

    /// <summary>Finds the id of the only worker with an address or host. Names are compared, not resolved.</summary>
    internal static string FindId(IEnumerable<WorkerInfo> workers, string text)
    {
        // A colon inside the brackets of an IPv6 address does not start a port. Without a port, any port matches.
        var hasPort = text.LastIndexOf(':') > text.LastIndexOf(']');
        var host = AddressText.GetNormalizedHost(hasPort ? text : $"{text}:0");
        var port = hasPort ? text[text.LastIndexOf(':')..] : "";
        WorkerInfo[] matches = [.. workers.Where(worker => IsMatch(worker.GrpcAddress) || IsMatch(worker.RaftAddress))];
        return matches switch
        {
            [var only] => only.WorkerId,
            [] when hasPort => throw new NotFoundException($"no worker has the address '{text}': see 'vectron-pd workers --wide'"),
            [] => throw new UsageException($"'{text}' is not a worker's id, address or host: see 'vectron-pd workers --wide'"),

            // A retired worker shares its address with its successor, and acting on the wrong one cannot be undone.
            _ => throw new UsageException(
                $"'{text}' matches {matches.Length} workers, so give the id: {string.Join(", ", matches.Take(MaxListedWorkers).Select(Describe))}{(matches.Length > MaxListedWorkers ? ", ..." : "")}"),
        };

        bool IsMatch(string address) => address.EndsWith(port, StringComparison.Ordinal) && AddressText.GetNormalizedHost(address) == host;
    }

    private static string Describe(WorkerInfo worker) =>
        $"{worker.WorkerId} at {worker.GrpcAddress}{(worker.Metadata.TryGetValue("down", out var cause) ? $" ({cause})" : "")}";
}
