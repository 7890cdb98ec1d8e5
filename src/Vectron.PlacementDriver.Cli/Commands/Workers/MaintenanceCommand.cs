using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker maintenance ID TIME</c>: starts or ends a worker's maintenance, for a planned restart.</summary>
internal static class MaintenanceCommand
{
    // The operator ends a maintenance with the time "0", and the request then has the end time 0.
    private const string EndNowText = "0";
    private const long EndNowUnixMs = 0;

    private static readonly TimeSpan RoundingMargin = TimeSpan.FromMilliseconds(999);
    private static readonly TimeSpan MinRestartTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(7);

    // A request stays a little below MaxDuration if padding would take it beyond that limit.
    private static readonly TimeSpan DurationBelowLimit = MaxDuration - RoundingMargin;

    private static readonly Argument<string> Worker = WorkerReference.CreateArgument();

    private static readonly Argument<string> Duration = new("time")
    {
        Description = "How long the worker may be offline, such as 15m; 0 ends the maintenance",
    };

    private static readonly Option<string> RouteTtl = new("--route-ttl")
    {
        Description =
            "How long gateways cache routes; --wait waits this long after the worker is removed from the routes",

        // By default, a gateway keeps a route for 30 s, and the worker of a vector for 20 s more.
        DefaultValueFactory = _ => "50s",
        HelpName = "time",
        Validators = { result => Durations.Validate("--route-ttl", result) },
    };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var command = new Command(
            "maintenance", "Stops routing requests to a worker, and keeps its replicas in place while it is offline")
        {
            Worker, Duration, RouteTtl,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            Execute = ExecuteAsync,
            FindObjection = FindReasonNotToStopAsync,
            DescribeReplacedValue = DescribeReplacedEndAsync,
            GetDryRunNotes = GetDryRunNotesAsync,
            IsLongRunning = true,
            WaitOptions = [RouteTtl],
        }.AttachTo(command);
    }

    private static DryRunRequest BuildRequest(Session session) => new()
    {
        SetMaintenance = new SetMaintenanceRequest
        {
            WorkerId = session.GetRequired(Worker),
            UntilUnixMs = ComputeEndUnixMs(session),
        },
    };

    private static long ComputeEndUnixMs(Session session)
    {
        var text = session.GetRequired(Duration);
        if (text == EndNowText)
        {
            return EndNowUnixMs;
        }

        var duration = Durations.Parse(text)
            ?? throw new UsageException($"'{text}' must be a time like 90s, 15m, 2h or 7d, or 0");
        if (session.Get(ChangeWaiter.WaitOption) && duration < session.GetDuration(RouteTtl) + MinRestartTime)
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
        var requested = padded > MaxDuration ? DurationBelowLimit : padded;
        return (TimeProvider.System.GetUtcNow() + requested).ToUnixTimeMilliseconds();
    }

    private static Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var request = change.SetMaintenance;
        return request.UntilUnixMs == EndNowUnixMs
            ? EndAsync(session, request, cancellationToken)
            : StartAsync(session, request, cancellationToken);
    }

    private static async Task<ChangeCommand.Result> EndAsync(
        Session session, SetMaintenanceRequest request, CancellationToken cancellationToken)
    {
        var answer = await session.Admin.SetMaintenanceAsync(request, null, cancellationToken);
        var waiter = new MaintenanceEndWaiter(session.Admin, request.WorkerId, TimeProvider.System);
        var stallReporter = new StallReporter(waiter.FetchReasonsAsync, TimeProvider.System);
        return new ChangeCommand.Result(
            Message: $"worker {request.WorkerId} is no longer in maintenance",
            ProgressLabel: $"copies on worker {request.WorkerId} that are not serving yet")
        {
            Changed = answer.Changed,
            Poll = (report, token) => waiter.WaitUntilServingAsync(stallReporter, report, token),
            StallReporter = stallReporter,
        };
    }

    private static async Task<ChangeCommand.Result> StartAsync(
        Session session, SetMaintenanceRequest request, CancellationToken cancellationToken)
    {
        var waiter = new MaintenanceWaiter(session.Admin, request.WorkerId, TimeProvider.System);
        var answer = await session.Admin.SetMaintenanceAsync(request, null, cancellationToken);
        var routeTtl = session.GetDuration(RouteTtl);
        return new ChangeCommand.Result(
            Message: $"worker {request.WorkerId} is in maintenance until {Display.FormatTime(request.UntilUnixMs)}",
            ProgressLabel: "seconds until cached routes expire")
        {
            Changed = answer.Changed,
            Poll = (report, token) => waiter.WaitUntilSafeToStopAsync(routeTtl, request.UntilUnixMs, report, token),
        };
    }

    // With --wait, the operator asks whether the worker may stop. If it must not, no maintenance begins.
    private static async Task<string?> FindReasonNotToStopAsync(Session session, CancellationToken cancellationToken)
    {
        if (!session.Get(ChangeWaiter.WaitOption) || ComputeEndUnixMs(session) == EndNowUnixMs)
        {
            return null;
        }

        var waiter = new MaintenanceWaiter(session.Admin, session.GetRequired(Worker), TimeProvider.System);
        return await waiter.FindReasonNotToStopAsync(cancellationToken);
    }

    private static async Task<string?> DescribeReplacedEndAsync(Session session, CancellationToken cancellationToken)
    {
        var duration = session.GetRequired(Duration);
        if (duration == EndNowText)
        {
            // Ending a maintenance surprises nobody.
            return null;
        }

        var worker = await WorkerDetails.FindAsync(session.Admin, session.GetRequired(Worker), cancellationToken);
        return worker is { MaintenanceUntilUnixMs: > 0 and var oldEndUnixMs }
            ? $"end of the maintenance: {Display.FormatTime(oldEndUnixMs)} -> {duration} from now"
            : null;
    }

    private static async Task<ImmutableArray<string>> GetDryRunNotesAsync(
        Session session, CancellationToken cancellationToken)
    {
        if (session.GetRequired(Duration) == EndNowText)
        {
            return [];
        }

        return await StopImpactNotes.FetchAsync(session, session.GetRequired(Worker), cancellationToken);
    }
}
