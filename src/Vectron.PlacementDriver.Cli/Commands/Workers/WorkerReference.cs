using System.CommandLine;
using System.CommandLine.Parsing;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.V1;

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
    public static Argument<string> CreateArgument() => new("worker")
    {
        Description = "The worker's id, address or host",
        HelpName = HelpName,
    };

    /// <summary>Creates an option whose value is a worker.</summary>
    public static Option<T> CreateOption<T>(string name, string description, bool isRequired = false) =>
        new(name) { Description = description, HelpName = HelpName, Required = isRequired };

    /// <summary>Whether a value is meant as an address, and not as a number.</summary>
    public static bool IsAddress(string text) => !text.StartsWith('-') && text.Any(OccursOnlyInAddresses);

    /// <summary>Returns the session with ids in place of addresses. Calls the driver only if there is an address.</summary>
    /// <exception cref="NotFoundException">A given host:port matches no worker.</exception>
    /// <exception cref="UsageException">A given host matches no worker, or several workers match.</exception>
    public static async Task<Session> ResolveAsync(Session session, CancellationToken cancellationToken)
    {
        var parsed = session.ParseResult;

        // Collect the tokens that name a worker by address. They are compared by reference, so that an equal text in
        // another argument is not replaced.
        var addresses = parsed.CommandResult.Children
            .Where(TakesWorker)
            .SelectMany(result => result.Tokens)
            .Where(token => IsAddress(token.Value))
            .ToHashSet(ReferenceEqualityComparer.Instance);
        if (addresses.Count == 0)
        {
            return session;
        }

        var response = await session.Client.ListWorkersAsync(new ListWorkersRequest(), null, cancellationToken);
        var args = new List<string>();
        foreach (var token in parsed.Tokens)
        {
            var value = addresses.Contains(token) ? FindId(response.Value.Workers, token.Value) : token.Value;
            args.Add(value);
        }

        return session with { ParseResult = CommandTree.Parse(parsed.RootCommandResult.Command, args) };
    }

    /// <summary>Whether a worker has this address or host.</summary>
    public static bool Has(WorkerInfo worker, string text) =>
        IsMatch(worker.GrpcAddress, text) || IsMatch(worker.RaftAddress, text);

    /// <summary>Finds the id of the only worker with an address or host. Names are compared, not resolved.</summary>
    internal static string FindId(IEnumerable<WorkerInfo> workers, string text)
    {
        var matches = workers.Where(worker => Has(worker, text)).ToArray();
        if (matches.Length == 1)
        {
            return matches[0].WorkerId;
        }

        if (matches.Length > 1)
        {
            // Never guess: a retired worker shares its address with its successor, and a mistake cannot be undone.
            throw new UsageException(
                $"'{text}' matches {matches.Length} workers, so give the id: {DescribeFirstFew(matches)}");
        }

        if (HasPort(text))
        {
            throw new NotFoundException($"no worker has the address '{text}': see 'vectron-pd workers --wide'");
        }

        throw new UsageException($"'{text}' is not a worker's id, address or host: see 'vectron-pd workers --wide'");
    }

    private static bool OccursOnlyInAddresses(char character) => char.IsLetter(character) || character is ':' or '.';

    private static bool TakesWorker(SymbolResult result) =>
        result is ArgumentResult { Argument.HelpName: HelpName } or OptionResult { Option.HelpName: HelpName };

    private static bool IsMatch(string workerAddress, string text)
    {
        if (!HasPort(text))
        {
            // Hosts are compared as parts of host:port, so add a dummy port.
            return HaveSameHost(workerAddress, $"{text}:0");
        }

        var portSuffix = text[text.LastIndexOf(':')..];
        return workerAddress.EndsWith(portSuffix, StringComparison.Ordinal) && HaveSameHost(workerAddress, text);
    }

    // A colon inside the brackets of an IPv6 address does not start a port.
    private static bool HasPort(string text) => text.LastIndexOf(':') > text.LastIndexOf(']');

    private static bool HaveSameHost(string address, string otherAddress) =>
        AddressText.GetNormalizedHost(address) == AddressText.GetNormalizedHost(otherAddress);

    private static string DescribeFirstFew(WorkerInfo[] workers)
    {
        var listed = string.Join(", ", workers.Take(MaxListedWorkers).Select(Describe));
        return workers.Length > MaxListedWorkers ? $"{listed}, ..." : listed;
    }

    private static string Describe(WorkerInfo worker)
    {
        var description = $"{worker.WorkerId} at {worker.GrpcAddress}";
        var isDown = worker.Metadata.TryGetValue("down", out var cause);
        return isDown ? $"{description} ({cause})" : description;
    }
}
