using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Scrubs until it is cancelled. The driver keeps the schedule, so a follower has no state that a restart could lose, and two
/// followers at worst check a shard twice.
/// </summary>
/// <param name="client">The driver's client.</param>
/// <param name="options">The sample size and the rate limit.</param>
/// <param name="log">Receives the results.</param>
/// <param name="time">The clock.</param>
internal sealed class ScrubFollower(PlacementDriverClient client, ScrubOptions options, ScrubLog log, TimeProvider time)
{
    // Few enough that a shard which becomes urgent gets its turn soon.
    private const int ShardsPerRound = 16;

    private static readonly TimeSpan RoundPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PassPause = TimeSpan.FromSeconds(30);

    // While credentials are being replaced, some nodes may refuse them. If that lasts, only a restart reads the new ones.
    private static readonly TimeSpan RefusalPatience = TimeSpan.FromMinutes(5);

    private readonly Scrubber scrubber = new(client, options, time);

    /// <summary>Runs rounds. Waits for a driver that cannot answer. Gives up on one that refuses the caller from the start, or for minutes.</summary>
    /// <param name="collection">The only collection to scrub; null for all.</param>
    /// <param name="cancellationToken">Ends the scrub.</param>
    public async Task RunAsync(string? collection, CancellationToken cancellationToken)
    {
        var (wasAccepted, firstRefusal) = (false, (long?)null);
        while (true)
        {
            var pause = RoundPause;
            try
            {
                pause = await RunRoundAsync(collection, cancellationToken);
                (wasAccepted, firstRefusal) = (true, null);
            }
            catch (PlacementDriverException failure) when (failure.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied)
            {
                if (!wasAccepted || time.GetElapsedTime(firstRefusal ??= time.GetTimestamp()) >= RefusalPatience)
                {
                    throw;
                }

                log.WriteFailure(failure.Message);
            }
            catch (PlacementDriverException failure) when (IsTemporary(failure.StatusCode, collection))
            {
                log.WriteFailure(failure.Message);
            }

            await Task.Delay(pause, time, cancellationToken);
        }
    }

    private static bool IsTemporary(StatusCode code, string? collection) =>
        code != StatusCode.InvalidArgument && (code != StatusCode.NotFound || collection is null);

    // Returns how long to pause. Where the schedule does not apply, a round is a pass over all shards. A dry run records
    // nothing, so the same shards would stay due for ever.
    private async Task<TimeSpan> RunRoundAsync(string? collection, CancellationToken cancellationToken)
    {
        if (collection is not null)
        {
            await ScrubAsync((await CopyListing.ReadAsync(client.Admin, new DescribeCopiesRequest { Collection = collection }, cancellationToken)).Shards, cancellationToken);
            return PassPause;
        }

        if (!options.DryRun && await ScrubQueue.TryReadDueAsync(client, ShardsPerRound, cancellationToken) is { } due)
        {
            return await ScrubAsync(due, cancellationToken) && due.Length == ShardsPerRound ? TimeSpan.Zero : RoundPause;
        }

        await foreach (var shards in ScrubQueue.ReadAllAsync(client, cancellationToken))
        {
            await ScrubAsync(shards, cancellationToken);
        }

        return PassPause;
    }

    // Returns whether the driver has recorded the results.
    private async Task<bool> ScrubAsync(ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken)
    {
        var report = await scrubber.RunAsync(shards, reportRemaining: _ => { }, cancellationToken);
        log.Write(report);
        return report.RecordFailure is null;
    }
}
