using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>Implements <c>--wait</c> before a planned restart: waits until the worker may stop.</summary>
internal sealed class MaintenanceWaiter(PlacementDriverAdmin admin, string workerId, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private string HowToEnd => $"To end its maintenance, run 'vectron-pd worker maintenance {workerId} 0'";

    /// <summary>Asks the driver whether the worker must not stop, before its maintenance begins.</summary>
    /// <returns>The refusal; null if the maintenance may begin.</returns>
    public async Task<string?> FindReasonNotToStopAsync(CancellationToken cancellationToken)
    {
        var stopImpact = await ForecastStopAsync(cancellationToken);
        if (FindObstacle(stopImpact) is not { IsLasting: true } obstacle)
        {
            return null;
        }

        return $"do not stop worker {workerId}: {obstacle.Text}. Nothing was changed. "
            + $"Run 'vectron-pd can-stop {workerId}' for details, or omit --wait to start the maintenance anyway";
    }

    /// <summary>
    /// Waits until no gateway has a cached route to the worker, and then decides whether the worker may stop.
    /// </summary>
    /// <param name="routeTtl">How long gateways cache routes.</param>
    /// <param name="untilUnixMs">The end of the maintenance.</param>
    /// <param name="reportProgress">Receives the number of seconds left.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<(ExitCode Code, string Message)> WaitUntilSafeToStopAsync(
        TimeSpan routeTtl, long untilUnixMs, Action<int> reportProgress, CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        long? leftRoutesTimestamp = null;
        while (true)
        {
            var stopImpact = await ForecastStopAsync(cancellationToken);
            var worker = await WorkerDetails.FindAsync(admin, workerId, cancellationToken);
            if (worker is not { MaintenanceUntilUnixMs: > 0 })
            {
                return (ExitCode.Refused, $"do not stop worker {workerId}: its maintenance has ended meanwhile");
            }

            TimeSpan timeUntilDecision;
            if (stopImpact.ShardsRouted > 0)
            {
                // The worker is still in a route, perhaps until another worker has finished its restart. Give up
                // once the whole wait has lasted for routeTtl. The route is then an obstacle.
                leftRoutesTimestamp = null;
                timeUntilDecision = routeTtl - time.GetElapsedTime(startTimestamp);
            }
            else
            {
                // The worker has left all routes. From that moment, gateways may use a cached route for routeTtl.
                leftRoutesTimestamp ??= time.GetTimestamp();
                timeUntilDecision = routeTtl - time.GetElapsedTime(leftRoutesTimestamp.Value);
            }

            if (timeUntilDecision <= TimeSpan.Zero)
            {
                reportProgress(0);
                return DecideWhetherToStop(stopImpact, untilUnixMs);
            }

            reportProgress((int)Math.Ceiling(timeUntilDecision.TotalSeconds));
            var delay = timeUntilDecision < PollInterval ? timeUntilDecision : PollInterval;
            await Task.Delay(delay, time, cancellationToken);
        }
    }

    private (ExitCode Code, string Message) DecideWhetherToStop(CanStopResponse stopImpact, long untilUnixMs)
    {
        if (FindObstacle(stopImpact) is { } obstacle)
        {
            return (ExitCode.No, $"do not stop worker {workerId}: {obstacle.Text}. {HowToEnd}");
        }

        var message = $"worker {workerId} may stop: gateways no longer call it, "
            + $"and it is in maintenance until {Display.FormatTime(untilUnixMs)}";
        return (ExitCode.Done, message);
    }

    private static StopObstacle? FindObstacle(CanStopResponse stopImpact)
    {
        // If no shard would lose its quorum, LosingQuorum lists those that would lose their last complete copy.
        var endangeredShardIds = stopImpact.LosingQuorum;
        if (stopImpact.ShardsLosingQuorum > 0)
        {
            var shards = Plural.Of(stopImpact.ShardsLosingQuorum, "shard");
            return new($"{shards} would have no majority, such as shard {endangeredShardIds[0]}", IsLasting: true);
        }

        if (!stopImpact.CanStop)
        {
            return new($"it holds the last complete copy of shard {endangeredShardIds[0]}", IsLasting: true);
        }

        // The driver counts another worker as in maintenance until its first heartbeat after the maintenance. But it
        // names that worker only until the maintenance is ended. So a worker that it does not name will be back soon.
        var dependentShards = Plural.Of(stopImpact.ShardsLosingQuorumWithMaintenance, "shard");
        var noMajority = $"{dependentShards} would have no majority";
        if (stopImpact.ConflictingWorkerIds is [var namedWorkerId, ..])
        {
            return new($"{noMajority}, because worker {namedWorkerId} is in maintenance", IsLasting: true);
        }

        if (stopImpact.ShardsLosingQuorumWithMaintenance > 0)
        {
            return new($"{noMajority}, because another worker is in maintenance too", IsLasting: false);
        }

        if (stopImpact.ShardsRouted > 0)
        {
            var shards = Plural.Of(stopImpact.ShardsRouted, "shard");
            return new(
                $"it is still in the routes of {shards} with no other complete, serving replica", IsLasting: false);
        }

        return null;
    }

    private async Task<CanStopResponse> ForecastStopAsync(CancellationToken cancellationToken) =>
        (await admin.CanStopAsync(new CanStopRequest { WorkerIds = { workerId } }, null, cancellationToken)).Value;

    // A lasting obstacle keeps the maintenance from beginning. The others usually pass, and count only after the wait.
    private sealed record StopObstacle(string Text, bool IsLasting);
}
