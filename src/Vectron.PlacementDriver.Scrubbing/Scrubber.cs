using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Scrubs shards: compares their copies, and tells the driver the results. The scrubber never writes to workers.
/// </summary>
/// <remarks>
/// A scrub can end early in three ways:
/// <list type="bullet">
/// <item>A connection breaks during a search. The report lists the unfinished shards as unchecked.</item>
/// <item>A search would go to one of the <see cref="WorkersNotToSearch"/>. The report omits unfinished shards.</item>
/// <item><see cref="ShouldStopAfterCopy"/> applies. The running shards finish, and the report omits the rest.</item>
/// </list>
/// </remarks>
/// <param name="client">The driver's client.</param>
/// <param name="options">The sample size and the rate limit.</param>
/// <param name="time">The clock.</param>
public sealed class Scrubber(PlacementDriverClient client, ScrubOptions options, TimeProvider time)
{
    private const int MinConcurrentShards = 2;
    private const int MaxConcurrentShards = 8;

    // The sum of the workers' rate limits, divided by this number, is how many shards are scrubbed at once. More shards
    // would only compete for the same calls, which would delay every result.
    private const int CallsPerSecondForOneShard = 200;

    /// <summary>Once this returns true for a copy's result, no further shard is started.</summary>
    internal Func<CopyResult, bool> ShouldStopAfterCopy { get; init; } = _ => false;

    /// <summary>The workers that must not be searched; null for none.</summary>
    internal NeededWorkerList? WorkersNotToSearch { get; init; }

    /// <summary>The vectors that earlier visits found; null for a single scrub.</summary>
    internal ScrubMemory? Memory { get; init; }

    /// <summary>
    /// Scrubs several shards at once, and reports them in the given order. Stops if a connection breaks during a
    /// search, because the search may have crashed the worker.
    /// </summary>
    public async Task<ScrubOutcome> RunAsync(
        ImmutableArray<ShardCopies> shards, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        var recorder = new ScrubRecorder(client.Admin);

        // Every search passes through the gate. To stop the scrub, the gate cancels its Stopped token.
        using var gate = new SearchGate(time, cancellationToken) { NeededWorkers = WorkersNotToSearch };

        // The recorder sends the outcomes that it is given to the driver, until the comparison task ends.
        var comparison = CompareAsync(shards, recorder, gate, reportRemaining);
        var recording = recorder.RunAsync(comparison, time, cancellationToken);
        await Task.WhenAll(comparison, recording);

        var allOutcomes = await comparison;
        var outcomes = await RemoveDeletedAsync(allOutcomes, cancellationToken);
        return CreateReport(outcomes, recorder, gate, deletedShardCount: allOutcomes.Length - outcomes.Length);
    }

    private async Task<ShardOutcome[]> CompareAsync(
        ImmutableArray<ShardCopies> shards, ScrubRecorder recorder, SearchGate gate, Action<int> reportRemaining)
    {
        var connections = CreateConnections(shards, gate);

        // The entry of a shard stays null unless its scrub finishes.
        var outcomes = new ShardOutcome?[shards.Length];
        try
        {
            var progress = new ScrubProgress(shards.Length, ShouldStopAfterCopy, reportRemaining);
            reportRemaining(shards.Length);
            var concurrency = ChooseConcurrency(workerCount: connections.Count);
            var limits = new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = gate.Stopped };
            await Parallel.ForAsync(0, shards.Length, limits, async (i, token) =>
            {
                if (progress.StartsNoMoreShards)
                {
                    return;
                }

                var probes = CreateProbes(shards[i], connections);
                var outcome = await ShardScrubber.RunAsync(probes, shards[i], options, Memory, time, token);
                outcomes[i] = outcome;
                if (!options.DryRun)
                {
                    recorder.Add(outcome);
                }

                progress.Add(outcome);
            });
        }
        catch (OperationCanceledException) when (gate.Breaks.Count > 0)
        {
            // After a break, the report lists the unfinished shards as unchecked.
            for (var i = 0; i < shards.Length; i++)
            {
                outcomes[i] ??= CreateUncheckedOutcome(shards[i]);
            }
        }
        catch (OperationCanceledException) when (gate.HasWithheldSearch)
        {
            // The scrub has reached one of the WorkersNotToSearch, so it ends with the outcomes that it has.
        }
        finally
        {
            foreach (var connection in connections.Values)
            {
                connection.Dispose();
            }
        }

        // Leave out the entries that are still null.
        return [.. outcomes.OfType<ShardOutcome>()];
    }

    private Dictionary<string, WorkerConnection> CreateConnections(ImmutableArray<ShardCopies> shards, SearchGate gate)
    {
        return shards
            .SelectMany(shard => shard.Copies)
            .Select(copy => copy.GrpcAddress)
            .Distinct(StringComparer.Ordinal)
            .ToDictionary(address => address, address => new WorkerConnection(address, gate, options, time));
    }

    private int ChooseConcurrency(int workerCount)
    {
        var callsPerSecond = (long)workerCount * options.Rate;
        return (int)Math.Clamp(callsPerSecond / CallsPerSecondForOneShard, MinConcurrentShards, MaxConcurrentShards);
    }

    private static CopyProbe[] CreateProbes(ShardCopies shard, Dictionary<string, WorkerConnection> connections) =>
        [.. shard.Copies.Select(copy => new CopyProbe(shard, copy, connections[copy.GrpcAddress]))];

    private static ShardOutcome CreateUncheckedOutcome(ShardCopies shard)
    {
        var blankResults = shard.Copies.Select(copy => new CopyCheck(shard.ShardId, copy).ToResult());
        var copies = blankResults.Select(result => result.AsUnchecked("the scrub stopped"));
        return new ShardOutcome(shard, [.. copies], Differences: []);
    }

    // Drops the outcomes of shards that were deleted during the scrub. Workers refuse calls for such shards, which
    // would look like a problem of their copies.
    private async Task<ShardOutcome[]> RemoveDeletedAsync(ShardOutcome[] outcomes, CancellationToken cancellationToken)
    {
        var deletedIds = new HashSet<ulong>();
        var troubledShards = outcomes.Where(HasProblem).Select(outcome => outcome.Shard);
        try
        {
            foreach (var collectionShards in troubledShards.GroupBy(shard => shard.Collection))
            {
                var request = new DescribeCopiesRequest { Collection = collectionShards.Key };
                var presentShards = await CopyListing.ReadUnlessGoneAsync(client.Admin, request, cancellationToken);
                var presentIds = presentShards.Select(shard => shard.ShardId);
                var troubledIds = collectionShards.Select(shard => shard.ShardId);
                deletedIds.UnionWith(troubledIds.Except(presentIds));
            }
        }
        catch (PlacementDriverException)
        {
            // The driver cannot say which shards were deleted, so keep the remaining outcomes.
        }

        return Array.FindAll(outcomes, outcome => !deletedIds.Contains(outcome.Shard.ShardId));
    }

    private static bool HasProblem(ShardOutcome outcome) => outcome.Results.Any(copy => copy.Status != CopyStatus.Ok);

    private ScrubOutcome CreateReport(
        ShardOutcome[] outcomes, ScrubRecorder recorder, SearchGate gate, int deletedShardCount)
    {
        var report = ScrubOutcome.Of(options.DryRun, outcomes);
        return report with
        {
            Copies = [.. report.Copies.Select(recorder.WithCurrentMark)],
            MarkFailure = recorder.MarkingError,
            RecordFailure = recorder.RecordingError,
            Breaks = [.. gate.Breaks],
            SkippedShards = deletedShardCount,
        };
    }

    // Counts the finished shards, and applies ShouldStopAfterCopy to their results. This class is thread-safe.
    private sealed class ScrubProgress(
        int shardCount, Func<CopyResult, bool> shouldStopAfterCopy, Action<int> reportRemaining)
    {
        // Guards the writes to both fields, and the callbacks, which are not thread-safe.
        private readonly Lock sync = new();
        private int remaining = shardCount;
        private bool startsNoMoreShards;

        public bool StartsNoMoreShards => Volatile.Read(ref startsNoMoreShards);

        public void Add(ShardOutcome outcome)
        {
            lock (sync)
            {
                if (outcome.Results.Any(shouldStopAfterCopy))
                {
                    startsNoMoreShards = true;
                }

                remaining--;
                reportRemaining(remaining);
            }
        }
    }
}
