using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>
/// Implements <c>--wait</c> for a planned restart. Before the restart, it waits until the worker may stop. After the
/// restart, it waits until the worker serves again.
/// </summary>
internal sealed class MaintenanceWaiter(PlacementDriverAdmin admin, string workerId, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private string HowToEnd => $"To end its maintenance, run 'vectron-pd worker maintenance {workerId} 0'";

    /// <summary>Asks the driver whether the worker must not stop, before its maintenance begins.</summary>
    /// <returns>The refusal; null if the maintenance may begin.</returns>
    public async Task<string?> FindReasonNotToStopAsync(CancellationToken cancellationToken)
    {
        var stopImpact = await ForecastStopAsync(cancellationToken);
        if (FindLastingObstacle(stopImpact) is not { } obstacle)
        {
            return null;
        }

        return $"do not stop worker {workerId}: {obstacle}. Nothing was changed. Run 'vectron-pd can-stop {workerId}' "
            + "for details, or omit --wait to start the maintenance anyway";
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

            // Older versions of the driver do not send the ShardsRouted field.
            if (!stopImpact.HasShardsRouted)
            {
                return (ExitCode.Refused, $"worker {workerId} is in maintenance, but this version of the driver keeps it in the routes: upgrade the driver. {HowToEnd}");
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

    /// <summary>Waits until the worker has sent a heartbeat since its maintenance ended, and takes part in all its groups.</summary>
    /// <param name="reportProgress">Receives the number of copies that are not serving yet.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<(ExitCode Code, string Message)> WaitUntilServingAsync(
        Action<int> reportProgress, CancellationToken cancellationToken)
    {
        while (true)
        {
            var request = new DescribeCopiesRequest { WorkerId = workerId };
            var listing = await CopyListing.ReadAsync(admin, request, cancellationToken);
            CopyDescription[] copies = [.. listing.GetCopiesOnWorker(workerId)];
            var remaining = copies.Count(copy => !IsServing(copy));
            reportProgress(remaining);
            if (remaining == 0)
            {
                var isOldDriver = copies.Any(copy => !copy.HasTakesPart);
                var caveat = isOldDriver
                    ? "; this version of the driver does not say whether it has finished opening them"
                    : "";
                return (ExitCode.Done, $"worker {workerId} is no longer in maintenance, and runs its shards{caveat}");
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private static bool IsServing(CopyDescription copy)
    {
        // MayBeStopped is set during the maintenance, and until the worker's first heartbeat after it.
        if (copy.MayBeStopped || copy.Obstacle.Length > 0)
        {
            return false;
        }

        // TakesPart says that the replica runs and knows its leader. Older drivers do not send that field.
        var isOldDriver = !copy.HasTakesPart;
        return copy.TakesPart || isOldDriver;
    }

    private (ExitCode Code, string Message) DecideWhetherToStop(CanStopResponse stopImpact, long untilUnixMs)
    {
        var obstacle = FindLastingObstacle(stopImpact) ?? FindTransientObstacle(stopImpact);
        if (obstacle is not null)
        {
            return (ExitCode.No, $"do not stop worker {workerId}: {obstacle}. {HowToEnd}");
        }

        var message = $"worker {workerId} may stop: gateways no longer call it, "
            + $"and it is in maintenance until {Display.FormatTime(untilUnixMs)}";
        return (ExitCode.Done, message);
    }

    // Finds an obstacle that a short wait is not expected to remove.
    private static string? FindLastingObstacle(CanStopResponse stopImpact)
    {
        if (stopImpact.ShardsLosingQuorum > 0)
        {
            var shards = Plural.Of(stopImpact.ShardsLosingQuorum, "shard");
            return $"{shards} would have no majority, such as shard {stopImpact.LosingQuorum[0]}";
        }

        if (!stopImpact.CanStop)
        {
            // No majority is at risk, so the driver refuses because shards would lose their last complete copy. It
            // lists those shards in LosingQuorum too.
            return $"it holds the last complete copy of shard {stopImpact.LosingQuorum[0]}";
        }

        // ConflictingWorkerIds lists only workers whose maintenance has not been ended.
        var dependsOnWorkerInMaintenance = stopImpact.ConflictingWorkerIds.Count > 0;
        if (dependsOnWorkerInMaintenance)
        {
            var shards = Plural.Of(stopImpact.ShardsLosingQuorumWithMaintenance, "shard");
            var otherWorkerId = stopImpact.ConflictingWorkerIds[0];
            return $"{shards} would have no majority, because worker {otherWorkerId} is in maintenance";
        }

        return null;
    }

    // Assumes that there is no lasting obstacle. These obstacles usually pass, so they count only after the wait.
    private static string? FindTransientObstacle(CanStopResponse stopImpact)
    {
        // The other worker's maintenance has ended, or the obstacle would be lasting. But the driver counts that
        // worker as in maintenance until its next heartbeat.
        var dependsOnWorkerNotYetBack = stopImpact.ShardsLosingQuorumWithMaintenance > 0;
        if (dependsOnWorkerNotYetBack)
        {
            return $"{Plural.Of(stopImpact.ShardsLosingQuorumWithMaintenance, "shard")} would have no majority, "
                + "because another worker is in maintenance too";
        }

        if (stopImpact.ShardsRouted > 0)
        {
            return $"it is still in the routes of {Plural.Of(stopImpact.ShardsRouted, "shard")} "
                + "with no other complete, serving replica";
        }

        return null;
    }

    private async Task<CanStopResponse> ForecastStopAsync(CancellationToken cancellationToken) =>
        (await admin.CanStopAsync(new CanStopRequest { WorkerIds = { workerId } }, null, cancellationToken)).Value;
}
