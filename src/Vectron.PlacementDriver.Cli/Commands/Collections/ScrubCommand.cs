using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// <c>scrub COLLECTION</c> and <c>scrub --all</c>: compare the copies of each shard by sampling, and mark those that are wrong.
/// </summary>
internal static class ScrubCommand
{
    private static readonly Option<bool> All = new("--all")
    {
        Description = "Scrub every shard that has more than one copy, the most urgent first",
    };

    private static readonly Option<bool> Follow = new("--follow")
    {
        Description = $"Keep scrubbing until interrupted, by default at --rate {ScrubCommandLine.FollowRate}; "
            + "with --output json, one report per line",
    };

    /// <summary>Builds the command. The exit code is 7 if a copy has a problem or could not be checked.</summary>
    public static Command Build()
    {
        var collection = new Argument<string?>("collection")
        {
            Description = "The collection",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new Command("scrub", "Compares a collection's replicas by sampling, and marks incomplete ones so that routes avoid them")
        {
            collection, All, Follow, ScrubCommandLine.SearchesOption, ScrubCommandLine.RateOption, ChangeCommand.DryRun,
        }.WithAction((session, cancellationToken) => RunAsync(session, session.Get(collection), cancellationToken));
    }

    private static async Task<ExitCode> RunAsync(
        Session session, string? collection, CancellationToken cancellationToken)
    {
        if (collection is null && !session.Get(All))
        {
            throw new UsageException($"name a collection or add {All.Name}");
        }

        if (collection is not null && session.Get(All))
        {
            throw new UsageException($"name a collection or add {All.Name}, not both");
        }

        var follows = session.Get(Follow);
        var options = ScrubCommandLine.Read(session, follows);
        if (follows)
        {
            var log = new ScrubLog(session.IsJsonOutput, TimeProvider.System);
            var follower = new ScrubFollower(session.Client, options, log, TimeProvider.System)
            {
                CheckCluster = token => VersionGuard.CheckClusterAsync(session, token),
            };
            await follower.RunAsync(collection, cancellationToken);
            return ExitCode.Done;
        }

        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var report = await ScrubOnceAsync(session, collection, options, cancellationToken);
        var shown = await ScrubReport.CreateAsync(report, session.Admin, cancellationToken);
        CommandOutput.Show(shown, session.IsJsonOutput);
        return shown.ExitCode;
    }

    private static async Task<ScrubOutcome> ScrubOnceAsync(
        Session session, string? collection, ScrubOptions options, CancellationToken cancellationToken)
    {
        var scrubber = new Scrubber(session.Client, options, TimeProvider.System);
        var reports = new List<ScrubOutcome>();
        await foreach (var shards in ScrubQueue.ReadAsync(session.Client, collection, cancellationToken))
        {
            var report = await scrubber.RunWithProgressAsync(shards, cancellationToken);
            reports.Add(report);
            var mayHaveCrashedWorker = report.Break is not null;
            if (mayHaveCrashedWorker)
            {
                break;
            }
        }

        return ScrubOutcome.Combine(options.DryRun, reports);
    }
}
