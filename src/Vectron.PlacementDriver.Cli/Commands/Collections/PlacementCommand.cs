using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// <c>placement show COLLECTION</c> and <c>placement set COLLECTION</c>: show and change a collection's replication
/// factor and placement rules. A lower factor leaves surplus replicas, whose removal may need a scrub. So <c>set</c>
/// also runs that scrub.
/// </summary>
internal static class PlacementCommand
{
    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Allow an even replication factor, rules that leave fewer eligible workers than replicas, "
            + "and a pool with a worse spread",
    };

    private static readonly Option<bool> AcceptLoss = new("--accept-loss")
    {
        Description = "Remove surplus replicas without a scrub, even if they hold vectors that the others lack. "
            + "Setting the rules again without it withdraws that",
    };

    private static readonly Option<bool> Wait = new("--wait")
    {
        Description = "Wait until the rules are met, and scrub busy shards again for each removal",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build() =>
        new("placement", "Shows or changes how many replicas a collection has, and which workers may hold them")
        {
            BuildSet(), BuildShow(),
        };

    private static Command BuildShow()
    {
        var collection = new Argument<string>("collection") { Description = "Name of the collection" };
        var command = new Command("show", "Shows the rules of a collection") { collection };
        return command.WithReport(async (session, cancellationToken) =>
        {
            var name = session.GetRequired(collection);
            var rules = await GetRulesAsync(session, name, cancellationToken);
            return PlacementReport.Of(name, changeSummary: "", rules);
        });
    }

    private static Command BuildSet()
    {
        var collection = new Argument<string>("collection") { Description = "Name of the collection" };
        var command = new Command(
            "set", "Changes only the given rules. The driver then moves each shard's replicas one at a time")
        {
            collection,
        };
        Option[] options =
        [
            .. PlacementRuleEdits.Options, Force, AcceptLoss,
            ScrubCommandLine.SearchesOption, ScrubCommandLine.RateOption,
            ChangeCommand.DryRun, Confirmation.Yes, Wait, ChangeWaiter.TimeoutOption,
        ];
        foreach (var option in options)
        {
            command.Options.Add(option);
        }

        return command.WithReport((session, token) => SetAsync(session, session.GetRequired(collection), token));
    }

    private static async Task<Report> SetAsync(Session session, string collection, CancellationToken cancellationToken)
    {
        var scrubOptions = ScrubCommandLine.Read(session);
        if (!session.Get(Wait))
        {
            ChangeWaiter.WarnOfIgnoredOptions(session, waitOptions: []);
        }

        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var oldRules = await GetRulesAsync(session, collection, cancellationToken);

        // Without a rule, --accept-loss and --wait still apply to the work that an earlier change has left.
        var hasWork = PlacementRuleEdits.IsAnyGiven(session) || session.Get(AcceptLoss) || session.Get(Wait);
        if (!hasWork)
        {
            var summary = "nothing was changed, because no rule was given; see 'vectron-pd placement set --help'";
            return PlacementReport.Of(collection, summary, oldRules) with
            {
                Changed = false,
                WouldChange = session.Get(ChangeCommand.DryRun) ? false : null,
            };
        }

        var changes = PlacementRuleEdits.Read(session);
        var request = new SetPlacementRequest
        {
            Collection = collection,
            Changes = changes,
            Force = session.Get(Force),
            RequireEnoughWorkers = !session.Get(Force),
            AcceptLoss = session.Get(AcceptLoss),
        };
        var newRules = PlacementRuleEdits.Apply(changes, oldRules);
        var lowersFactor = newRules.ReplicationFactor < oldRules.ReplicationFactor;
        if (lowersFactor || request.AcceptLoss)
        {
            await ConfirmDiscardingCopiesAsync(session, request, newRules.ReplicationFactor, cancellationToken);
        }

        var report = session.Get(ChangeCommand.DryRun)
            ? await DryRunAsync(session, request, newRules, cancellationToken)
            : await ApplyAsync(session, request, oldRules, scrubOptions, cancellationToken);
        return report.WithChanges(oldRules, newRules);
    }

    private static async Task<PlacementRules> GetRulesAsync(
        Session session, string collection, CancellationToken cancellationToken)
    {
        var request = new GetPlacementRequest { Collection = collection };
        var response = await session.Admin.GetPlacementAsync(request, null, cancellationToken);
        return response.Value.Clone();
    }

    // Throws NotConfirmedException if the operator does not agree. A script or a dry run only gets a warning.
    private static async Task ConfirmDiscardingCopiesAsync(
        Session session, SetPlacementRequest request, int factor, CancellationToken cancellationToken)
    {
        var risk = await DiscardWarning.DescribeLowerFactorAsync(session, request, factor, cancellationToken);
        if (risk is not null)
        {
            Confirmation.Warn(session, risk + ".", shouldPrompt: !session.Get(ChangeCommand.DryRun));
        }
    }

    private static async Task<PlacementReport> DryRunAsync(
        Session session, SetPlacementRequest request, PlacementRules newRules, CancellationToken cancellationToken)
    {
        // The workers' bytes come with the plan.
        var dryRun = new DryRunRequest { SetPlacement = request, SkipPlan = request.Changes.Pool.Length == 0 };
        var response = await ChangeCommand.DryRunAsync(session, dryRun, cancellationToken);
        var report = PlacementReport.Of(request.Collection, "nothing was changed; the rules would be", newRules);
        var wouldChange = DryRunReport.FindWouldChange([response]);
        return report with
        {
            Changed = false,
            WouldChange = wouldChange,
            Warnings = [.. response.Warnings],
            WorkerBytes = WorkerBytesRow.Of([response]),
        };
    }

    private static async Task<PlacementReport> ApplyAsync(
        Session session, SetPlacementRequest request, PlacementRules oldRules, ScrubOptions scrubOptions,
        CancellationToken cancellationToken)
    {
        var removalScrub = new RemovalScrub(session.Client, request.Collection, scrubOptions, TimeProvider.System);

        // --accept-loss waives the scrubs before removals, until a request without that option ends the waiver.
        // The summary says if this request ends a waiver, which can only be seen before the request is sent.
        var endsWaiver = !request.AcceptLoss && await removalScrub.IsWaivedAsync(cancellationToken);
        var answer = await session.Admin.SetPlacementAsync(request, null, cancellationToken);
        var response = answer.Value;

        // Somebody else may have changed another rule meanwhile.
        var rulesNow = response.Rules ?? PlacementRuleEdits.Apply(request.Changes, oldRules);
        var wanted = new PlacementRules(rulesNow) { Pool = PoolsCommand.GetName(rulesNow) };
        var goal = new WantedRules { Collection = request.Collection, Rules = wanted };
        var (code, waitWarnings) = session.Get(Wait)
            ? await WaitAsync(session, goal, removalScrub, cancellationToken)
            : (await ScrubOnceIfNeededAsync(session, removalScrub, oldRules.ReplicationFactor, cancellationToken), []);

        var summary = DescribeChange(request, oldRules, endsWaiver);
        if (session.Get(Wait) && code == ExitCode.Done)
        {
            summary += ". No surplus replica is left, and the moves have finished";
        }

        return PlacementReport.Of(request.Collection, summary, rulesNow) with
        {
            Changed = answer.Changed,
            ScrubAndWaitExitCode = code,
            Scrub = removalScrub.Summary,
            StopReason = removalScrub.StopReason,
            Warnings = [.. response.Warnings, .. removalScrub.Warnings, .. waitWarnings],
        };
    }

    // The driver removes surplus replicas before it makes other moves. Both waits share one time limit.
    private static async Task<(ExitCode Code, IReadOnlyList<string> Warnings)> WaitAsync(
        Session session, WantedRules goal, RemovalScrub removalScrub, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        long? startTimestamp = null;
        var removalCode = await removalScrub.ScrubUntilRemovedAsync(WaitForPartAsync, cancellationToken);
        if (removalCode != ExitCode.Done)
        {
            return (removalCode, []);
        }

        var moves = new ChangeCommand.Result("the rules are set", $"shards of {goal.Collection} to move or fill");
        var wait = new GoalWait(session, new Goal { Rules = goal })
        {
            ObstaclePrefix = "the rules are set, but not met: ",
            ShowsEstimate = true,
        };
        var (code, message) = await WaitForPartAsync(wait.AddTo(moves));
        return (code, code == ExitCode.Done ? [] : [message]);

        Task<(ExitCode Code, string Message)> WaitForPartAsync(ChangeCommand.Result part)
        {
            startTimestamp ??= time.GetTimestamp();
            var limit = session.GetDuration(ChangeWaiter.TimeoutOption) - time.GetElapsedTime(startTimestamp.Value);
            return ChangeWaiter.WaitForCompletionAsync(session, part, limit, cancellationToken);
        }
    }

    private static async Task<ExitCode> ScrubOnceIfNeededAsync(
        Session session, RemovalScrub removalScrub, int oldFactor, CancellationToken cancellationToken)
    {
        // Scrub for an unchanged factor too, so that an operator can retry a failed scrub with the same command.
        if (session.Get(PlacementRuleOptions.ReplicationFactor) is { } newFactor && newFactor <= oldFactor)
        {
            return await removalScrub.ScrubOnceAsync(cancellationToken);
        }

        return ExitCode.Done;
    }

    private static string DescribeChange(SetPlacementRequest request, PlacementRules oldRules, bool endsWaiver)
    {
        const string Changed = "changed; to see the moves, run 'vectron-pd moves'";
        const string Unchanged = "it already has these rules";
        const string WaiverEnded = "The earlier --accept-loss is withdrawn";

        if (!oldRules.Equals(PlacementRuleEdits.Apply(request.Changes, oldRules)))
        {
            return endsWaiver ? $"{Changed}. {WaiverEnded}" : Changed;
        }

        if (request.AcceptLoss)
        {
            return $"{Unchanged}; surplus replicas no longer wait for a scrub";
        }

        return endsWaiver ? $"{Unchanged}. {WaiverEnded}" : $"nothing was changed: {Unchanged}";
    }
}
