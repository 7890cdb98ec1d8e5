using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>What the commands that scrub have in common: their options and their display of progress.</summary>
internal static class ScrubCommandLine
{
    /// <summary>The default rate of <c>scrub --follow</c>, which runs until it is interrupted.</summary>
    public const int FollowRate = 200;

    private const int MaxSearches = 1_000;
    private const int MaxRate = 100_000;

    /// <summary>The command-line option that controls the sample size.</summary>
    public static Option<int> SearchesOption { get; } = new("--searches")
    {
        Description = "Searches per replica; each search samples up to 100 vectors",
        DefaultValueFactory = _ => 2,
    };

    /// <summary>The command-line option that sets the rate limit.</summary>
    public static Option<int> RateOption { get; } = new("--rate")
    {
        Description = "Maximum calls per second to each worker",
        DefaultValueFactory = _ => 1_000,
    };

    /// <summary>Reads the options from the command line.</summary>
    /// <param name="session">The command's session.</param>
    /// <param name="follows">Whether <c>--follow</c> was given.</param>
    /// <exception cref="UsageException">A value is out of bounds.</exception>
    public static ScrubOptions Read(Session session, bool follows = false)
    {
        var searches = ReadInRange(session, SearchesOption, MaxSearches);
        var usesFollowRate = follows && !session.IsGiven(RateOption);
        var rate = usesFollowRate ? FollowRate : ReadInRange(session, RateOption, MaxRate);
        return new ScrubOptions(searches, rate, session.Timeout, session.Get(ChangeCommand.DryRun));
    }

    /// <summary>Scrubs shards and shows the progress.</summary>
    public static Task<ScrubOutcome> RunWithProgressAsync(
        this Scrubber scrubber, ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken) =>
        ProgressDisplay.RunAsync(
            "shards to scrub", reportRemaining => scrubber.RunAsync(shards, reportRemaining, cancellationToken));

    private static int ReadInRange(Session session, Option<int> option, int maxValue)
    {
        var value = session.Get(option);
        if (value < 1 || value > maxValue)
        {
            throw new UsageException($"{option.Name} is {value}, must be from 1 to {maxValue}");
        }

        return value;
    }
}
