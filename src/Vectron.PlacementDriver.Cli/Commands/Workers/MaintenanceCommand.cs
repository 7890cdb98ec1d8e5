using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker maintenance ID TIME</c>: starts or ends a worker's maintenance, for a planned restart.</summary>
internal static class MaintenanceCommand
{
    private static readonly TimeSpan RoundingMargin = TimeSpan.FromMilliseconds(999);
    private static readonly TimeSpan MinRestartTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(7);

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var id = WorkerReference.CreateArgument();
        var duration = new Argument<string>("time") { Description = "How long the worker may be offline, such as 15m; 0 ends the maintenance" };
        var routeTtl = new Option<string>("--route-ttl")
        {
            Description = "How long gateways cache routes; --wait waits this long after the worker is removed from the routes",
            DefaultValueFactory = _ => "30s",
            HelpName = "time",
        };
        routeTtl.Validators.Add(result => Durations.Validate("--route-ttl", result));
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                SetMaintenance = new SetMaintenanceRequest
                {
                    WorkerId = session.GetRequired(id),
                    UntilUnixMs = ComputeEndUnixMs(session.GetRequired(duration), session.Get(ChangeWaiter.WaitOption) ? GetRouteTtl(session) : TimeSpan.Zero),
                },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                var (worker, untilUnixMs) = (change.SetMaintenance.WorkerId, change.SetMaintenance.UntilUnixMs);
                var waiter = new MaintenanceWaiter(session.Admin, worker, TimeProvider.System);

                // An end time of 0 ends the maintenance.
                var waitsForStop = untilUnixMs != 0 && session.Get(ChangeWaiter.WaitOption);
                if (waitsForStop && await waiter.FindRefusalAsync(cancellationToken) is { } refusal)
                {
                    // A result has no exit code of its own, so report the refusal as a wait that fails at once.
                    return new ChangeCommand.Result(refusal) { Poll = (_, _) => Task.FromResult((ExitCode.No, refusal)) };
                }

                await session.Admin.SetMaintenanceAsync(change.SetMaintenance, null, cancellationToken);
                return untilUnixMs == 0
                    ? new ChangeCommand.Result($"worker {worker} is no longer in maintenance", $"copies on worker {worker} that are not serving yet")
                    {
                        Poll = waiter.WaitUntilServingAsync,
                    }
                    : new ChangeCommand.Result($"worker {worker} is in maintenance until {Display.FormatTime(untilUnixMs)}", "seconds until cached routes expire")
                    {
                        Poll = (report, token) => waiter.WaitUntilSafeToStopAsync(GetRouteTtl(session), untilUnixMs, report, token),
                    };
            },
            GetDryRunNotes = (session, cancellationToken) => session.GetRequired(duration) == "0"
                ? Task.FromResult<ImmutableArray<string>>([])
                : WorkerCommand.DescribeStopImpactAsync(session, session.GetRequired(id), cancellationToken),
            IsLongRunning = true,
        }.AttachTo(new Command("maintenance", "Stops routing requests to a worker, and keeps its replicas in place while it is offline") { id, duration, routeTtl });

        TimeSpan GetRouteTtl(Session session) => Durations.Parse(session.Get(routeTtl))!.Value;
    }

    // Returns 0 to end the maintenance. `routeWait` is the time that --wait spends on cached routes; zero without it.
    private static long ComputeEndUnixMs(string text, TimeSpan routeWait)
    {
        if (text == "0")
        {
            return 0;
        }

        var duration = Durations.Parse(text)
            ?? throw new UsageException($"'{text}' must be a time like 90s, 15m, 2h or 7d, or 0");
        if (routeWait > TimeSpan.Zero && duration < routeWait + MinRestartTime)
        {
            throw new UsageException($"a maintenance of {text} leaves no time for a restart: "
                + "with --wait, the maintenance must be at least a minute longer than --route-ttl");
        }

        if (duration > MaxDuration)
        {
            throw new UsageException($"a maintenance of {text} is longer than 7 days: drain the worker instead");
        }

        // Add almost a second. The driver applies the request a moment later and rounds the remaining time down, so
        // 10m would otherwise show as 599 s.
        var padded = duration + RoundingMargin;

        // If the padding would exceed the longest allowed maintenance, stay just below that limit instead.
        var requested = padded > MaxDuration ? MaxDuration - RoundingMargin : padded;
        return (TimeProvider.System.GetUtcNow() + requested).ToUnixTimeMilliseconds();
    }
}
