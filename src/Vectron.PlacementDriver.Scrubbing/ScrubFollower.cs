using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Implements <c>scrub --follow</c>: scrubs shards in rounds until it is cancelled. The driver decides which shards are
/// due, so two such processes at worst check a shard twice.
/// </summary>
/// <remarks>
/// A round ends early after a break, or when it reaches a worker that must not be searched. The next round then updates
/// the pauses. A round of due shards also ends when a worker begins to fail, because each shard can cost a timeout.
/// </remarks>
/// <param name="client">The driver's client.</param>
/// <param name="options">The sample size and the rate limit.</param>
/// <param name="log">Receives the results.</param>
/// <param name="time">The clock.</param>
public sealed class ScrubFollower(
    PlacementDriverClient client, ScrubOptions options, IScrubLog log, TimeProvider time)
{
    private static readonly TimeSpan DelayAfterRound = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DelayAfterFullPass = TimeSpan.FromSeconds(30);

    // How long refused credentials are retried. Some nodes may refuse them briefly while they are being replaced. After
    // this time the command exits, because only a restart reads the new credentials.
    private static readonly TimeSpan RefusalPatience = TimeSpan.FromMinutes(5);

    private readonly ScrubPauses pauses = new(client, options, time);
    private readonly DueShards dueShards = new(client);
    private readonly Revisits revisits = new(client, time);
    private readonly ScrubMemory memory = new(time);

    /// <summary>
    /// Throws if the cluster must not be scrubbed. It runs before each round until one has succeeded.
    /// </summary>
    public Func<CancellationToken, Task> CheckCluster { get; init; } = _ => Task.CompletedTask;

    /// <summary>
    /// Runs rounds, and retries while the driver is unavailable. Throws if the driver refuses the credentials before
    /// any round has succeeded, or for <see cref="RefusalPatience"/>.
    /// </summary>
    /// <param name="collection">The only collection to scrub; null for all.</param>
    /// <param name="cancellationToken">Ends the scrub.</param>
    public async Task RunAsync(string? collection, CancellationToken cancellationToken)
    {
        var hasAnyRoundSucceeded = false;
        long? refusedSince = null;
        while (true)
        {
            var delay = DelayAfterRound;
            try
            {
                if (!hasAnyRoundSucceeded)
                {
                    await CheckCluster(cancellationToken);
                }

                delay = await RunRoundAsync(collection, cancellationToken);
                hasAnyRoundSucceeded = true;
                refusedSince = null;
            }
            catch (PlacementDriverException failure) when (IsRefusalOfCredentials(failure.StatusCode))
            {
                if (!hasAnyRoundSucceeded)
                {
                    throw;
                }

                refusedSince ??= time.GetTimestamp();
                if (time.GetElapsedTime(refusedSince.Value) >= RefusalPatience)
                {
                    throw;
                }

                log.WriteFailure(failure.Message);
            }
            catch (PlacementDriverException failure) when (IsTemporary(failure.StatusCode, collection))
            {
                log.WriteFailure(failure.Message);
            }

            await Task.Delay(delay, time, cancellationToken);
        }
    }

    /// <summary>
    /// Scrubs the next few shards that are due, and the next <see cref="Revisits"/>. For a single collection or a dry
    /// run, the round is instead a full pass over the shards.
    /// </summary>
    /// <returns>How long to wait before the next round.</returns>
    internal async Task<TimeSpan> RunRoundAsync(string? collection, CancellationToken cancellationToken)
    {
        // A search can crash a worker, so some workers and collections may be paused. The filter skips their shards.
        var filter = await pauses.RetestAndUpdateAsync(cancellationToken);
        log.WritePauses(pauses.Describe());
        if (pauses.PausesAll)
        {
            // Scrub an empty list, so that the log still writes its periodic summary, which lists the pauses.
            await ScrubAndLogAsync([], NeverStop, cancellationToken);
            return DelayAfterRound;
        }

        // A dry run ignores the schedule: it records nothing, so the same shards would stay due for ever.
        var followsSchedule = collection is null && !options.DryRun;
        if (!followsSchedule)
        {
            return await RunFullPassAsync(collection, filter, cancellationToken);
        }

        // The revisits come last, so that many findings do not hold up the driver's schedule.
        var due = await dueShards.ReadAsync(filter, cancellationToken);
        var revisited = await ReadRevisitsAsync(due, filter, cancellationToken);
        return await RunDueShardsAsync([.. due, .. revisited], cancellationToken);
    }

    private async Task<IEnumerable<ShardCopies>> ReadRevisitsAsync(
        ImmutableArray<ShardCopies> due, ShardFilter filter, CancellationToken cancellationToken)
    {
        var candidates = revisits.FindDue(filter).ExceptBy(due.Select(shard => shard.ShardId), shard => shard.ShardId);
        var erased = await revisits.FindErasedAsync(dueShards.TakeForOneRound(candidates), cancellationToken);

        // A shard may have moved to a paused worker since its last visit.
        return erased.Where(filter.Allows);
    }

    private async Task<TimeSpan> RunDueShardsAsync(ImmutableArray<ShardCopies> due, CancellationToken cancellationToken)
    {
        var report = await ScrubAndLogAsync(due, shouldStopAfterCopy: dueShards.IsNewFailure, cancellationToken);
        var hasDriverStoredResults = report.RecordFailure is null;
        var scrubbedShardCount = report.Shards;
        var mayMoreBeDue = scrubbedShardCount >= DueShards.ShardsPerRound;
        return hasDriverStoredResults && report.Breaks.IsEmpty && mayMoreBeDue ? TimeSpan.Zero : DelayAfterRound;
    }

    private async Task<TimeSpan> RunFullPassAsync(
        string? collection, ShardFilter filter, CancellationToken cancellationToken)
    {
        var scrubbedShardCount = 0;
        await foreach (var shards in ScrubQueue.ReadAsync(client, collection, cancellationToken))
        {
            var allowed = shards.Where(filter.Allows).ToImmutableArray();
            var report = await ScrubAndLogAsync(allowed, NeverStop, cancellationToken);

            // The paused shards were filtered out above, so the scrub skipped only deleted ones.
            var deletedShardCount = report.SkippedShards;

            // A scrub stops at a needed worker, and its report omits the remaining shards.
            var hasReachedNeededWorker = report.Shards + deletedShardCount < allowed.Length;
            if (!report.Breaks.IsEmpty || hasReachedNeededWorker)
            {
                return DelayAfterRound;
            }

            scrubbedShardCount += report.Shards;
        }

        // If the pauses of workers left nothing to scrub, try again soon.
        var isWaitingForWorkers = scrubbedShardCount == 0 && !filter.SkippedWorkerIds.IsEmpty;
        return isWaitingForWorkers ? DelayAfterRound : DelayAfterFullPass;
    }

    // Scrubs the shards, and passes the results on to the log, the pauses and the choice of the next round's shards.
    private async Task<ScrubOutcome> ScrubAndLogAsync(
        ImmutableArray<ShardCopies> shards,
        Func<CopyResult, bool> shouldStopAfterCopy,
        CancellationToken cancellationToken)
    {
        var scrubber = new Scrubber(client, options, time)
        {
            ShouldStopAfterCopy = shouldStopAfterCopy,
            WorkersNotToSearch = pauses.NeededWorkers,
            Memory = memory,
        };
        var report = await scrubber.RunAsync(shards, reportRemaining: _ => { }, cancellationToken);
        log.IsMemoryFull = memory.IsFull;
        log.Write(report);
        revisits.Update(report);
        pauses.AddBreaks(report.Breaks);
        log.WritePauses(pauses.Describe());

        // After a break, the report shows every copy of the unfinished shards as failed, even on healthy workers.
        if (report.Breaks.IsEmpty)
        {
            dueShards.UpdateFailingWorkers(report);
        }

        return report;
    }

    private static bool NeverStop(CopyResult _) => false;

    private static bool IsRefusalOfCredentials(StatusCode code) =>
        code is StatusCode.Unauthenticated or StatusCode.PermissionDenied;

    private static bool IsTemporary(StatusCode code, string? collection) => code switch
    {
        StatusCode.InvalidArgument => false,

        // A missing collection ends the scrub only if the operator named that collection.
        StatusCode.NotFound => collection is null,
        _ => true,
    };
}
