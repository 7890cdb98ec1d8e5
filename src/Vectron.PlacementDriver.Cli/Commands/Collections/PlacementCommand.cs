using System.CommandLine;
using Google.Protobuf.Collections;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// <c>placement show COLLECTION</c> and <c>placement set COLLECTION</c>: show and change a collection's replication
/// factor and placement rules.
/// </summary>
internal static class PlacementCommand
{
    private const string RequireRule = "require";
    private const string UseZoneRule = "use-zone";
    private const string AvoidZoneRule = "avoid-zone";

    private static readonly Option<bool> Wait = new("--wait")
    {
        Description = "Wait until surplus replicas are removed, and scrub busy shards again for each removal",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var collection = new Argument<string>("collection") { Description = "Name of the collection" };
        return new Command("placement", "Shows or changes how many replicas a collection has, and which workers may hold them")
        {
            BuildSet(),
            new Command("show", "Shows the rules of a collection") { collection }.WithReport(async (session, cancellationToken) =>
            {
                var name = session.GetRequired(collection);
                return PlacementReport.Of(
                    name, changeSummary: "", await GetRulesAsync(session, name, cancellationToken));
            }),
        };
    }

    private static Command BuildSet()
    {
        var collection = new Argument<string>("collection") { Description = "Name of the collection" };
        var (factor, required, allowedZones, forbiddenZones) = (PlacementRuleOptions.ReplicationFactor, PlacementRuleOptions.RequiredCapabilities, PlacementRuleOptions.AllowedZones, PlacementRuleOptions.ForbiddenZones);
        var clear = PlacementRuleOptions.CreateMultiValueOption("--clear", $"Rules to remove: {RequireRule}, {UseZoneRule}, {AvoidZoneRule}");
        clear.CompletionSources.Add(RequireRule, UseZoneRule, AvoidZoneRule);
        clear.CustomParser = result => Choices.Parse(result, clear.Name, RequireRule, UseZoneRule, AvoidZoneRule);
        var force = new Option<bool>("--force") { Description = "Allow an even replication factor, and rules that leave fewer eligible workers than replicas" };
        var acceptLoss = new Option<bool>("--accept-loss") { Description = "Remove surplus replicas without a scrub, even if they hold vectors that the others lack. Setting the rules again without it withdraws that" };
        return new Command("set", "Changes only the given rules. The driver then moves each shard's replicas one at a time")
        {
            collection, factor, required, allowedZones, forbiddenZones, clear, force, acceptLoss, ScrubOptions.SearchesOption, ScrubOptions.RateOption, ChangeCommand.DryRun, Confirmation.Yes,
            Wait, ChangeWaiter.TimeoutOption,
        }.WithReport(async (session, cancellationToken) =>
        {
            var (name, scrubOptions) = (session.GetRequired(collection), ScrubOptions.Of(session));
            var oldRules = await GetRulesAsync(session, name, cancellationToken);
            Option[] ruleOptions = [factor, required, allowedZones, forbiddenZones, clear];
            if (!session.Get(acceptLoss) && !session.Get(Wait)
                && ruleOptions.All(option => session.ParseResult.GetResult(option) is null))
            {
                return PlacementReport.Of(name, "nothing was changed, because no rule was given; see 'vectron-pd placement set --help'", oldRules);
            }

            var (rules, clearedRules) = (oldRules.Clone(), session.Get(clear) ?? []);
            rules.ReplicationFactor = session.Get(factor) ?? rules.ReplicationFactor;
            UpdateRule(rules.RequiredCapabilities, session.Get(required), clearedRules.Contains(RequireRule));
            UpdateRule(rules.UseZones, session.Get(allowedZones), clearedRules.Contains(UseZoneRule));
            UpdateRule(rules.AvoidZones, session.Get(forbiddenZones), clearedRules.Contains(AvoidZoneRule));
            var request = new SetPlacementRequest
            {
                Collection = name,
                Rules = rules,
                Force = session.Get(force),
                RequireEnoughWorkers = !session.Get(force),
                AcceptLoss = session.Get(acceptLoss),
            };
            return await SetAsync(session, request, oldRules, scrubOptions, cancellationToken);
        });
    }

    private static async Task<Report> SetAsync(
        Session session, SetPlacementRequest request, PlacementRules oldRules, ScrubOptions scrubOptions,
        CancellationToken cancellationToken)
    {
        var (name, rules) = (request.Collection, request.Rules);
        var mayDiscard = rules.ReplicationFactor < oldRules.ReplicationFactor || request.AcceptLoss;
        var risk = mayDiscard
            ? await DiscardWarning.DescribeLowerFactorAsync(session, request, cancellationToken)
            : null;
        if (risk is not null)
        {
            Confirmation.Warn(session, risk + ".", shouldPrompt: !session.Get(ChangeCommand.DryRun));
        }

        if (session.Get(ChangeCommand.DryRun))
        {
            var dryRun = await ChangeCommand.DryRunAsync(session, new DryRunRequest { SetPlacement = request, SkipPlan = true }, cancellationToken);
            return PlacementReport.Of(name, "nothing was changed; the rules would be", rules) with { Warnings = [.. dryRun.Warnings] };
        }

        var removalScrub = new RemovalScrub(session.Client, name, scrubOptions, TimeProvider.System);
        // An earlier --accept-loss waived the scrubs before removals. A request without it ends that waiver.
        var endsWaiver = !request.AcceptLoss && await removalScrub.IsWaivedAsync(cancellationToken);
        var response = (await session.Admin.SetPlacementAsync(request, null, cancellationToken)).Value;
        var removals = new ChangeCommand.Result("the rules are set", "shards with surplus replicas")
        {
            Poll = removalScrub.FollowAsync,
        };
        Task<(ExitCode, string)> WaitAsync() =>
            ChangeWaiter.WaitForCompletionAsync(session, removals, cancellationToken);

        // Scrub if --replication-factor is given and does not raise the factor. An unchanged factor counts, so that an
        // operator can retry a failed scrub with the same command.
        var mayHaveSurplus = session.Get(PlacementRuleOptions.ReplicationFactor) <= oldRules.ReplicationFactor;
        var code = ExitCode.Done;
        if (mayHaveSurplus || session.Get(Wait))
        {
            code = await removalScrub.RunAsync(session.Get(Wait) ? WaitAsync : null, cancellationToken);
        }

        var summary = DescribeChange(request, oldRules, endsWaiver);
        summary += endsWaiver ? ". The earlier --accept-loss is withdrawn" : "";
        summary += session.Get(Wait) && code == ExitCode.Done ? ". No surplus replica is left" : "";
        return PlacementReport.Of(name, summary, rules) with
        {
            ResultCode = code,
            Scrub = removalScrub.Summary,
            StopReason = removalScrub.StopReason,
            Warnings = [.. response.Warnings, .. removalScrub.Warnings],
        };
    }

    private static string DescribeChange(SetPlacementRequest request, PlacementRules oldRules, bool endsWaiver)
    {
        if (!oldRules.Equals(request.Rules))
        {
            return "changed; to see the moves, run 'vectron-pd moves'";
        }

        if (request.AcceptLoss)
        {
            return "it already has these rules; surplus replicas no longer wait for a scrub";
        }

        return endsWaiver ? "it already has these rules" : "nothing was changed: it already has these rules";
    }

    private static async Task<PlacementRules> GetRulesAsync(Session session, string collection, CancellationToken cancellationToken) =>
        (await session.Admin.GetPlacementAsync(new GetPlacementRequest { Collection = collection }, null, cancellationToken)).Value.Clone();

    private static void UpdateRule(RepeatedField<string> rule, string[]? values, bool isCleared)
    {
        var isGiven = values is { Length: > 0 } || isCleared;
        if (isGiven && !rule.ToHashSet(StringComparer.Ordinal).SetEquals(values ?? []))
        {
            rule.Clear();
            rule.AddRange(values ?? []);
        }
    }
}
