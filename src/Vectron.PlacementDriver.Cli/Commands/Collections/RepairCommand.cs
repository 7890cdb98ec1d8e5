using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary><c>repair</c>: scrubs, shows what each damaged copy would take with it, and has it replaced.</summary>
internal static class RepairCommand
{
    /// <summary>Builds the command. The exit code is 7 if a shard stays damaged or could not be checked.</summary>
    public static Command Build() =>
        new Command("repair", "Scrubs a collection, and replaces its damaged copies without downtime")
        {
            RepairScope.CollectionArgument, RepairScope.AllOption, RepairScope.ShardOption, RepairScope.WorkerOption,
            RepairScope.AcceptLossOption, ScrubCommandLine.SearchesOption, ScrubCommandLine.RateOption,
            ChangeCommand.DryRun, Confirmation.Yes, ChangeWaiter.WaitOption, ChangeWaiter.TimeoutOption,
        }.WithAction(RunAsync);

    private static async Task<ExitCode> RunAsync(Session session, CancellationToken cancellationToken)
    {
        var scope = RepairScope.Read(session);
        var options = ScrubCommandLine.Read(session);
        if (!session.Get(ChangeWaiter.WaitOption))
        {
            ChangeWaiter.WarnOfIgnoredOptions(session, waitOptions: []);
        }

        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var (plan, shardCount) = await scope.ScrubAndPlanAsync(session, options, cancellationToken);
        var requestedCount = plan.Requested.Count();
        var report = new RepairReport(Message: "", options.DryRun, shardCount, plan.Repairs)
        {
            WouldChange = options.DryRun ? requestedCount > 0 : null,
        };
        if (options.DryRun && requestedCount > 0)
        {
            return Show(session, Judge(plan), report with { Message = $"Dry run. {plan.DescribeRisks()}" });
        }

        if (requestedCount > 0)
        {
            var question = string.Join('\n', RepairReport.Describe(plan.Repairs).Append(plan.DescribeRisks()));
            Confirmation.Require(session, question);
            report = report with
            {
                Accepted = await plan.RequestAsync(session.Admin, cancellationToken),
                AreRepairsShown = !session.Get(Confirmation.Yes),
            };
        }

        var shardIds = plan.Repairs.Where(repair => repair.Refusal is null).Select(repair => repair.ShardId).ToArray();
        if (shardIds.Length > 0 && session.Get(ChangeWaiter.WaitOption) && !options.DryRun)
        {
            var (code, message) = await WaitAsync(session, options, shardIds, cancellationToken);
            report = report with { Message = message + DescribeRefusals(plan) };
            return Show(session, code == ExitCode.Done ? Judge(plan) : code, report);
        }

        var skippedCount = requestedCount - report.Accepted;
        report = report with
        {
            Message = plan.Repairs.IsEmpty
                ? DescribeSoundScope(scope, shardCount)
                : Summarize(shardIds.Length - skippedCount, skippedCount) + DescribeRefusals(plan),
            Note = await ReadFirstOutlookAsync(session, plan, cancellationToken),
        };
        return Show(session, skippedCount > 0 ? ExitCode.No : Judge(plan), report);
    }

    // An accepted repair may not start, for example during a pause.
    private static async Task<string?> ReadFirstOutlookAsync(Session session, RepairPlan plan, CancellationToken token)
    {
        var firstIds = plan.Requested.Where(repair => repair.Refusal is null).Take(1).Select(repair => repair.ShardId);
        var shards = await CopyListing.ReadListedAsync(session.Admin, firstIds, token);
        return shards is [{ RepairOutlook: not "" and var outlook }] ? outlook : null;
    }

    private static ExitCode Judge(RepairPlan plan) =>
        plan.Repairs.Any(repair => repair.Refusal is not null) ? ExitCode.No : ExitCode.Done;

    private static string DescribeRefusals(RepairPlan plan)
    {
        var refusedCount = plan.Repairs.Count(repair => repair.Refusal is not null);
        var givenUpCount = plan.Requested.Count(repair => repair.Refusal is not null);
        var givenUp = givenUpCount > 0 ? $", but the loss is accepted in {givenUpCount}" : "";
        return refusedCount > 0
            ? $". {Plural.Of(refusedCount, "shard")} cannot be repaired or checked now{givenUp}"
            : "";
    }

    private static string DescribeSoundScope(RepairScope scope, int shardCount)
    {
        var finding = $"nothing to repair: a scrub of {Plural.Of(shardCount, "shard")} found no damaged copy";
        return scope.WorkerId is { } id ? $"{finding} on worker {id}. Other workers' copies may be damaged" : finding;
    }

    private static string Summarize(int repairingCount, int skippedCount)
    {
        if (repairingCount <= 0)
        {
            return "nothing is repaired";
        }

        var skipped = skippedCount > 0
            ? $" It skipped {Plural.Of(skippedCount, "shard")} that changed meanwhile, so run this command again."
            : "";
        return $"the driver will repair {Plural.Of(repairingCount, "shard")}; 'vectron-pd doctor' shows the progress."
            + $"{skipped} Each repair needs a fresh scrub, so keep a scrubber running, or use --wait";
    }

    private static Task<(ExitCode Code, string Message)> WaitAsync(
        Session session, ScrubOptions options, ulong[] shardIds, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var watch = new RepairWatch(session.Client, options, shardIds, time);
        var stallReporter = new StallReporter(
            _ => Task.FromResult<IEnumerable<string>>(watch.Outlook.Length > 0 ? [watch.Outlook] : []), time);
        var change = new ChangeCommand.Result("the repairs are requested", ProgressLabel: "shards to repair")
        {
            StallReporter = stallReporter,
            Poll = async (reportRemaining, token) =>
            {
                await FollowAsync(watch, stallReporter, reportRemaining, token);
                return DescribeEnd(watch, shardIds.Length);
            },
        };
        return ChangeWaiter.WaitForCompletionAsync(session, change, cancellationToken);
    }

    private static async Task FollowAsync(
        RepairWatch watch, StallReporter stallReporter, Action<int> reportRemaining, CancellationToken token)
    {
        while (true)
        {
            try
            {
                await watch.RunRoundAsync(token);
            }
            catch (PlacementDriverException failure) when (GoalWait.IsTemporary(failure))
            {
                // The wait outlasts an election.
            }

            reportRemaining(watch.Remaining);
            if (watch.Remaining == 0)
            {
                return;
            }

            Array.ForEach(await stallReporter.UpdateAsync(watch.Remaining, token), StallReporter.Write);
            await Task.Delay(RepairWatch.RoundPause, TimeProvider.System, token);
        }
    }

    private static (ExitCode Code, string Message) DescribeEnd(RepairWatch watch, int shardCount)
    {
        if (watch.Failures.Count == 0)
        {
            return (ExitCode.Done, $"repaired {Plural.Of(shardCount, "shard")}, and a scrub afterwards was clean");
        }

        var (shardId, reason) = watch.Failures.First();
        var summary = $"the repair has failed in {watch.Failures.Count} of {Plural.Of(shardCount, "shard")}";
        return (ExitCode.No, $"{summary}. Shard {shardId}: {reason}");
    }

    private static ExitCode Show(Session session, ExitCode code, RepairReport report)
    {
        CommandOutput.Show(report with { GivenCode = FailureCodes.Of(code) }, session.IsJsonOutput);
        return code;
    }
}
