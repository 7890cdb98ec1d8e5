using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>Implements <c>--wait</c> after a planned restart: waits until the worker serves again.</summary>
internal sealed class MaintenanceEndWaiter(PlacementDriverAdmin admin, string workerId, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Waits until the worker has sent a heartbeat since its maintenance ended, takes part in all its groups, and has
    /// caught up with them.
    /// </summary>
    /// <param name="stallReporter">Says why there is no progress.</param>
    /// <param name="reportProgress">Receives the number of copies that are not serving yet.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<(ExitCode Code, string Message)> WaitUntilServingAsync(
        StallReporter stallReporter, Action<int> reportProgress, CancellationToken cancellationToken)
    {
        while (true)
        {
            var copies = await ReadCopiesAsync(cancellationToken);
            if (await FindWithdrawalAsync(cancellationToken) is { } withdrawal)
            {
                return (ExitCode.Refused, withdrawal);
            }

            var remaining = copies.Count(copy => !IsServing(copy));
            reportProgress(remaining);
            if (remaining == 0)
            {
                return (ExitCode.Done, $"worker {workerId} is no longer in maintenance, and runs its shards");
            }

            foreach (var note in await stallReporter.UpdateAsync(remaining, cancellationToken))
            {
                StallReporter.Write(note);
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task<string?> FindWithdrawalAsync(CancellationToken cancellationToken) =>
        await WorkerDetails.FindAsync(admin, workerId, cancellationToken) switch
        {
            null or { RetiredSinceUnixMs: > 0 } => $"worker {workerId} was removed or retired meanwhile",
            { MaintenanceUntilUnixMs: > 0 } => $"somebody has put worker {workerId} in maintenance again",
            _ => null,
        };

    private async Task<CopyDescription[]> ReadCopiesAsync(CancellationToken cancellationToken)
    {
        var request = new DescribeCopiesRequest { WorkerId = workerId };
        var listing = await CopyListing.ReadAsync(admin, request, cancellationToken);
        return [.. listing.GetCopiesOnWorker(workerId)];
    }

    /// <summary>Asks the driver why copies that take part do not serve yet.</summary>
    public async Task<IEnumerable<string>> FetchReasonsAsync(CancellationToken cancellationToken)
    {
        // After any restart, copies take no part for a while. That needs no note.
        var copies = await ReadCopiesAsync(cancellationToken);
        return copies
            .Where(copy => copy.TakesPart && !copy.SearchOnly && copy.Obstacle.Length > 0)
            .Select(copy => $"waiting for a replica on worker {workerId}: {copy.Obstacle}. "
                + "Run 'vectron-pd doctor' for details")
            .Distinct();
    }

    // MayBeStopped is set during the maintenance, and until the worker's first heartbeat after it. TakesPart says that
    // the replica runs and knows its leader.
    private static bool IsServing(CopyDescription copy) =>
        copy is { MayBeStopped: false, Obstacle: "", TakesPart: true };
}
