using System.CommandLine;
using System.CommandLine.Completions;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>
/// <c>settings get|set|history</c>: shows and changes the cluster-wide settings that control the driver's decisions.
/// </summary>
internal static class SettingsCommand
{
    private const string TrustReplicas = "trust_replicas";

    private const string TrustReplicasWarning =
        "trust_replicas=1 can lose data: the driver sends searches to replicas that may be empty, and may delete complete copies in favour of those replicas.";

    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() =>
        new("settings", "Shows and changes the cluster's settings while it runs") { BuildGet(), BuildSet(), BuildHistory() };

    private static Command BuildGet()
    {
        var name = new Argument<string?>("name")
        {
            Description = "Show only this setting",
            Arity = ArgumentArity.ZeroOrOne,
        };
        name.CompletionSources.Add(CompleteNames);
        var command = new Command("get", "Shows the settings and their allowed ranges") { name };
        return command.WithReport(async (session, cancellationToken) =>
        {
            var response = await session.Admin.GetSettingsAsync(null, cancellationToken);
            return SettingsReport.Of(response.Value, session.Get(name)?.ToLowerInvariant());
        });
    }

    private static Command BuildSet()
    {
        var values = new Argument<string[]>("name=value")
        {
            Description = "Settings and their new values, such as max_workers=500 or unhealthy_after_ms=45s. "
                + "Where they fit, true, false and 90% work too, and 'default' resets a setting",
            Arity = ArgumentArity.OneOrMore,
        };
        values.CompletionSources.Add(context => CompleteNames(context).Select(name => name + "="));
        return new Command("set", "Changes settings atomically") { values, ChangeCommand.DryRun, Confirmation.Yes }
            .WithReport((session, token) => SetOrSuggestAsync(session, session.GetRequired(values), token));
    }

    private static Command BuildHistory()
    {
        var command = new Command("history", "Shows who changed which setting and when");
        return command.WithReport(async (session, cancellationToken) =>
        {
            var response = await session.Admin.GetSettingsHistoryAsync(null, cancellationToken);
            return SettingsHistoryReport.Of(response.Value);
        });
    }

    // This method runs both for shell completion and for the help output. Only shell completion should call the driver,
    // and only shell completion passes a TextCompletionContext.
    private static IEnumerable<string> CompleteNames(CompletionContext context)
    {
        if (context is not TextCompletionContext)
        {
            return [];
        }

        try
        {
            return Task.Run(() => FetchNamesAsync(context.ParseResult)).GetAwaiter().GetResult();
        }
        catch (Exception failure) when (failure is PlacementDriverException or UsageException or ArgumentException)
        {
            return [];
        }
    }

    private static async Task<IEnumerable<string>> FetchNamesAsync(ParseResult parsed)
    {
        await using var client = Session.CreateClient(parsed, GlobalOptions.GetAddresses(parsed));
        var callOptions = new PlacementCallOptions
        {
            Consistency = Consistency.Local,
            Timeout = TimeSpan.FromSeconds(1),
        };
        var response = await client.Admin.GetSettingsAsync(callOptions);
        return response.Value.Settings.Select(setting => setting.Name);
    }

    private static async Task<Report> SetOrSuggestAsync(
        Session session, string[] values, CancellationToken cancellationToken)
    {
        try
        {
            return await SetAsync(session, values, cancellationToken);
        }
        catch (Exception failure)
            when (failure is UsageException or PlacementDriverException { StatusCode: StatusCode.InvalidArgument })
        {
            if (await FindNameWithUnitAsync(session, values) is not { } name)
            {
                throw;
            }

            var problem = (failure as PlacementDriverException)?.Detail ?? failure.Message;
            throw new UsageException($"{problem}; did you mean {name}?");
        }
    }

    // A value such as 2m has a unit of its own, so operators leave out the name's.
    private static async Task<string?> FindNameWithUnitAsync(Session session, string[] values)
    {
        try
        {
            var candidates = values.Select(text => $"{text.Split('=')[0].ToLowerInvariant()}_ms");
            return candidates.Intersect(await FetchNamesAsync(session.ParseResult)).FirstOrDefault();
        }
        catch (PlacementDriverException)
        {
            // The mistake in the command line is reported without a suggestion.
            return null;
        }
    }

    private static async Task<Report> SetAsync(Session session, string[] values, CancellationToken cancellationToken)
    {
        var dryRun = session.Get(ChangeCommand.DryRun);
        var assignments = Array.ConvertAll(values, SettingAssignment.Parse);
        if (assignments.CountBy(each => each.Name).FirstOrDefault(name => name.Value > 1).Key is { } repeated)
        {
            throw new UsageException($"{repeated} is given twice");
        }

        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var request = new UpdateSettingsRequest { By = Session.OperatorName, DryRun = dryRun };
        request.Values.Add(await ResolveDefaultsAsync(session, assignments, cancellationToken));
        if (request.Values.GetValueOrDefault(FanOutGuard.ShardsSetting) > 1
            && request.Values.GetValueOrDefault(FanOutGuard.FanOutSetting) == 0)
        {
            await FanOutGuard.RequireAsync(session, cancellationToken);
        }

        var trustsReplicas = request.Values.GetValueOrDefault(TrustReplicas) == 1
            && !await AreReplicasTrustedAsync(session, cancellationToken);
        if (trustsReplicas)
        {
            Confirmation.Warn(session, TrustReplicasWarning, shouldPrompt: !dryRun);
        }

        var response = await session.Admin.UpdateSettingsAsync(request, null, cancellationToken);
        var report = SettingsChangeReport.Of(response.Value, dryRun);
        return trustsReplicas ? report.WithEarlierWarning(TrustReplicasWarning) : report;
    }

    private static async Task<bool> AreReplicasTrustedAsync(Session session, CancellationToken cancellationToken)
    {
        var response = await session.Admin.GetSettingsAsync(null, cancellationToken);
        return response.Value.Settings.Any(setting => setting is { Name: TrustReplicas, Value: 1 });
    }

    private static async Task<Dictionary<string, long>> ResolveDefaultsAsync(
        Session session, SettingAssignment[] assignments, CancellationToken cancellationToken)
    {
        IEnumerable<Setting> settings = assignments.Any(assignment => assignment.Value is null)
            ? (await session.Admin.GetSettingsAsync(null, cancellationToken)).Value.Settings
            : [];
        return assignments.ToDictionary(each => each.Name, each => each.Value ?? each.GetDefault(settings));
    }
}
