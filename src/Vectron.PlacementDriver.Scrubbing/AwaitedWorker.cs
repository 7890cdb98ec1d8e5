using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// A worker for which <c>scrub --follow</c> waits after a break. Once the worker answers a ping, it gets the same
/// search again. If that search breaks again, this class pauses the search's collection.
/// </summary>
internal sealed class AwaitedWorker(
    CopySearch brokenSearch,
    CollectionPauses collectionPauses,
    NeededWorkerList neededWorkers,
    ScrubOptions options,
    TimeProvider time)
{
    // How often a search is repeated on a restarted worker, which may refuse searches while it loads. Without a limit,
    // a worker that always refuses would be awaited for ever.
    private const int MaxRepeats = 100;

    private int repeatCount;
    private bool hasBrokenTwice;

    /// <summary>What a test says about the wait for the worker.</summary>
    public enum TestResult
    {
        KeepWaiting,
        StopWaiting,
    }

    /// <summary>The search during which the connection broke.</summary>
    public CopySearch BrokenSearch => brokenSearch;

    /// <summary>Calls the worker directly, because the driver's view of the worker is seconds old.</summary>
    /// <param name="shards">The shards that the worker holds now.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public async Task<TestResult> RetestAsync(ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken)
    {
        if (shards.IsEmpty)
        {
            // The worker was removed or holds no shards, so there is no shard to protect.
            return TestResult.StopWaiting;
        }

        // Test the worker on the shard whose search broke, or else on any shard.
        var brokenShardId = brokenSearch.Shard.ShardId;
        var shard = shards.FirstOrDefault(held => held.ShardId == brokenShardId) ?? shards[0];
        var copy = shard.Copies.FirstOrDefault(each => each.WorkerId == brokenSearch.Copy.WorkerId);
        if (copy is null)
        {
            // The driver lists no copy on this worker, so there is no address to call.
            return TestResult.StopWaiting;
        }

        using var gate = new SearchGate(time, cancellationToken);
        using var connection = new WorkerConnection(copy.GrpcAddress, gate, options, time);

        // Clear the obstacle that the driver reported, because a probe makes no calls to a copy with an obstacle.
        var probe = new CopyProbe(shard, new CopyDescription(copy) { Obstacle = "" }, connection);
        await probe.PingAsync(cancellationToken);
        if (probe.Failure is not null)
        {
            return TestResult.KeepWaiting;
        }

        var mayRepeatSearch = !hasBrokenTwice && repeatCount < MaxRepeats;
        var stillHoldsShard = shard.ShardId == brokenShardId;
        if (mayRepeatSearch && stillHoldsShard && !collectionPauses.IsPaused(shard.Collection))
        {
            return await RepeatSearchAndPauseIfItBreaksAsync(probe, gate, cancellationToken);
        }

        // The worker is back, and there is no search to repeat.
        return TestResult.StopWaiting;
    }

    private async Task<TestResult> RepeatSearchAndPauseIfItBreaksAsync(
        CopyProbe probe, SearchGate gate, CancellationToken cancellationToken)
    {
        if (!await neededWorkers.AllowsAsync(brokenSearch, cancellationToken))
        {
            return TestResult.KeepWaiting;
        }

        repeatCount++;
        try
        {
            await probe.SearchAsync(brokenSearch.Query, brokenSearch.K, cancellationToken);
            return probe.Failure is null ? TestResult.StopWaiting : TestResult.KeepWaiting;
        }
        catch (OperationCanceledException) when (gate.Breaks.Count > 0)
        {
            // The gate cancels a search that breaks. This second break shows that the search crashes the worker, and
            // that the first break was no ordinary restart.
            collectionPauses.AddBreakAndPause(brokenSearch);

            // The worker is down again. It never gets this search again, so the next answered ping ends the wait.
            hasBrokenTwice = true;
            return TestResult.KeepWaiting;
        }
    }
}
