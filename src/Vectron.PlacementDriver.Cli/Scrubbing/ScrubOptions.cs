using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>How thorough and how fast a scrub is.</summary>
/// <param name="Searches">The number of searches per replica that collect the sample.</param>
/// <param name="Rate">The maximum number of calls per second to one worker.</param>
/// <param name="Timeout">The time limit of one call.</param>
internal sealed record ScrubOptions(int Searches, int Rate, TimeSpan Timeout)
{
    private const int MaxSearches = 1_000;
    private const int MaxRate = 100_000;

    /// <summary>The size of the sample.</summary>
    public static Option<int> SearchesOption { get; } = new("--searches")
    {
        Description = "Random searches per replica; each search samples up to 100 vectors",
        DefaultValueFactory = _ => 2,
    };

    /// <summary>The rate limit.</summary>
    public static Option<int> RateOption { get; } = new("--rate")
    {
        Description = "Maximum calls per second to each worker",
        DefaultValueFactory = _ => 1_000,
    };

    /// <summary>Reads the options of a command line.</summary>
    /// <exception cref="UsageException">A value is out of bounds.</exception>
    public static ScrubOptions Of(Session session) =>
        new(Read(session, SearchesOption, MaxSearches), Read(session, RateOption, MaxRate), session.Timeout);

    private static int Read(Session session, Option<int> option, int highest) => session.Get(option) is var value && value >= 1 && value <= highest
        ? value
        : throw new UsageException($"{option.Name} is {value}, must be from 1 to {highest}");
}
