using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker maintenance ID TIME</c>: starts or ends a worker's maintenance, for a planned restart.</summary>
internal static class MaintenanceCommand
{
    private static readonly TimeSpan AlmostASecond = TimeSpan.FromMilliseconds(999);
    private static readonly TimeSpan MinRestartTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(7);

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var id = WorkerCommand.Id();
        var duration = new Argument<string>("time") { Description = "How long the worker may be away, such as 15m; 0 ends the maintenance" };
        var routeTtl = new Option<string>("--route-ttl")
        {
            Description = "How long gateways cache routes; --wait waits this long after the worker is removed from the routes",
            DefaultValueFactory = _ => "30s",
            HelpName = "time",
        };
        routeTtl.Validators.Add(result => Durations.Check("--route-ttl", result));
        return new Change
        {
            BuildRequests = Change.SingleRequest(session => new DryRunRequest
            {
                SetMaintenance = new SetMaintenanceRequest
                {
                    WorkerId = session.GetRequired(id),
                    UntilUnixMs = UntilUnixMs(session.GetRequired(duration), session.Get(Waiting.Wait) ? RouteTtl(session) : TimeSpan.Zero),
                },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                var (worker, until) = (change.SetMaintenance.WorkerId, change.SetMaintenance.UntilUnixMs);
                await session.Admin.SetMaintenanceAsync(change.SetMaintenance, null, cancellationToken);
                var wait = new MaintenanceWait(session.Admin, worker, TimeProvider.System);
                return until == 0
                    ? new Change.Done($"worker {worker} is no longer in maintenance", $"copies on worker {worker} that are not serving yet")
                    {
                        Poll = wait.WaitUntilServingAsync,
                    }
                    : new Change.Done($"worker {worker} is in maintenance until {Sheet.Time(until)}", "seconds until cached routes expire")
                    {
                        Poll = (report, token) => wait.WaitUntilSafeToStopAsync(RouteTtl(session), until, report, token),
                    };
            },
            DryRunNotes = (session, cancellationToken) => session.GetRequired(duration) == "0"
                ? Task.FromResult<ImmutableArray<string>>([])
                : WorkerCommand.DescribeStopImpactAsync(session, session.GetRequired(id), cancellationToken),
            IsLongRunning = true,
        }.AttachTo(new Command("maintenance", "Takes a worker out of the routes, and keeps its replicas in place while it is away") { id, duration, routeTtl });

        TimeSpan RouteTtl(Session session) => Durations.Parse(session.Get(routeTtl))!.Value;
    }

    // Adds almost a second to the duration. The driver applies the request a moment later and rounds the remaining time
    // down, so 10m would otherwise show as 599 s.
    private static long UntilUnixMs(string text, TimeSpan routeWait) => text == "0" ? 0
        : Durations.Parse(text) is not { } time ? throw new UsageException($"'{text}' must be a time like 90s, 15m, 2h or 7d, or 0")
        : routeWait > TimeSpan.Zero && time < routeWait + MinRestartTime
            ? throw new UsageException($"a maintenance of {text} leaves no time for a restart after --wait: the time must be at least a minute longer than --route-ttl")
        : time > MaxDuration ? throw new UsageException($"a maintenance of {text} is longer than 7 days: drain the worker instead")
        : (TimeProvider.System.GetUtcNow() + (time + AlmostASecond > MaxDuration ? MaxDuration - AlmostASecond : time + AlmostASecond)).ToUnixTimeMilliseconds();
}
