using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Scrubs shards: compares their copies, and tells the driver the results. The scrubber never writes to workers.
/// </summary>
/// <param name="client">The driver's client.</param>
/// <param name="options">The sample size and the rate limit.</param>
/// <param name="time">The clock.</param>
internal sealed class Scrubber(PlacementDriverClient client, ScrubOptions options, TimeProvider time)
{
    private const int MinConcurrentShards = 2;
    private const int MaxConcurrentShards = 8;

    // The sum of the workers' rate limits, divided by this number, is how many shards are scrubbed at once. More shards
    // would only compete for the same calls, which would delay every result.
    private const int CallsPerSecondForOneShard = 200;

    /// <summary>
    /// Once this returns true for a copy's result, no further shard is started. The report omits the shards that were
    /// not started.
    /// </summary>
    public Func<CopyResult, bool> EndsAfter { get; init; } = _ => false;

    /// <summary>
    /// The workers that must not be searched; null for none. The scrub ends when it would have to search such a worker,
    /// and the report omits the unfinished shards.
    /// </summary>
    public NeededWorkerList? NeededWorkers { get; init; }

    /// <summary>Scrubs shards and shows the progress.</summary>
    public Task<ScrubReport> RunWithProgressAsync(ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken) =>
        ProgressDisplay.RunAsync("shards to scrub", reportRemaining => RunAsync(shards, reportRemaining, cancellationToken));

    /// <summary>
    /// Scrubs and reports shards in the given order. Stops if a connection breaks during a search, because the search
    /// may have crashed the worker.
    /// </summary>
    public async Task<ScrubReport> RunAsync(ImmutableArray<ShardCopies> shards, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        await FillInDistancesAsync(shards, cancellationToken);
        var recorder = new ScrubRecorder(client.Admin);
        using var gate = new SearchGate(time, cancellationToken) { NeededWorkers = NeededWorkers };

        // The recorder sends outcomes to the driver while the comparison runs. A dry run gives it no outcomes.
        var comparison = CompareAsync(shards, options.DryRun ? null : recorder, gate, reportRemaining);
        await Task.WhenAll(comparison, recorder.RunAsync(comparison, time, cancellationToken));

        var outcomes = await RemoveDeletedAsync(await comparison, cancellationToken);
        return new ScrubReport(
            options.DryRun,
            outcomes.Length,
            [.. outcomes.SelectMany(outcome => outcome.GetReportedCopies()).Select(recorder.UpdateMark)],
            recorder.MarkFailure,
            recorder.RecordFailure,
            [.. outcomes.Where(outcome => outcome.IsEmpty).Select(outcome => outcome.Shard.ShardId)])
        {
            Breaks = [.. gate.Breaks],
            SkippedShards = (await comparison).Length - outcomes.Length,
            Differences = [.. outcomes.SelectMany(each => each.Differences.Select(pair => (each.Shard.ShardId, pair)))],
            Disputes = [.. outcomes.SelectMany(outcome => outcome.Disputes)],
        };
    }

    // Drops the outcomes of shards that were deleted during the scrub. Workers refuse calls for such shards, which
    // would look like a problem of their copies.
    private async Task<ShardOutcome[]> RemoveDeletedAsync(ShardOutcome[] outcomes, CancellationToken cancellationToken)
    {
        var deletedIds = new HashSet<ulong>();
        var troubled = outcomes.Where(outcome => outcome.Copies.Any(copy => copy.Status != CopyStatus.Ok));
        try
        {
            foreach (var ids in troubled.GroupBy(outcome => outcome.Shard.Collection, outcome => outcome.Shard.ShardId))
            {
                var request = new DescribeCopiesRequest { Collection = ids.Key };
                var present = await CopyListing.ReadUnlessGoneAsync(client.Admin, request, cancellationToken);
                deletedIds.UnionWith(ids.Except(present.Select(shard => shard.ShardId)));
            }
        }
        catch (PlacementDriverException)
        {
            // The driver cannot say which shards were deleted, so keep the remaining outcomes.
        }

        return Array.FindAll(outcomes, outcome => !deletedIds.Contains(outcome.Shard.ShardId));
    }

    // Nodes before version 1.1 leave the distance out of their list.
    private async Task FillInDistancesAsync(ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken)
    {
        foreach (var collection in shards.Where(shard => shard.Distance.Length == 0).GroupBy(shard => shard.Collection, StringComparer.Ordinal))
        {
            try
            {
                var request = new GetCollectionStatusRequest { Name = collection.Key };
                var status = await client.GetCollectionStatusAsync(request, null, cancellationToken);
                collection.ToList().ForEach(shard => shard.Distance = status.Value.Distance);
            }
            catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.NotFound)
            {
                // The collection was deleted, so its findings will be dropped.
            }
        }
    }

    private async Task<ShardOutcome[]> CompareAsync(
        ImmutableArray<ShardCopies> shards, ScrubRecorder? recorder, SearchGate gate, Action<int> reportRemaining)
    {
        var connections = shards.SelectMany(shard => shard.Copies).Select(copy => copy.GrpcAddress).Distinct(StringComparer.Ordinal)
            .ToDictionary(address => address, address => new WorkerConnection(address, gate, options, time));

        // The entry of a shard stays null unless its scrub finishes.
        var outcomes = new ShardOutcome[shards.Length];
        try
        {
            var (sync, remaining, hasEnded) = (new Lock(), shards.Length, false);
            reportRemaining(remaining);
            var concurrency = (int)Math.Clamp((long)connections.Count * options.Rate / CallsPerSecondForOneShard, MinConcurrentShards, MaxConcurrentShards);
            var limits = new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = gate.Stopped };
            await Parallel.ForAsync(0, shards.Length, limits, async (i, token) =>
            {
                if (Volatile.Read(ref hasEnded))
                {
                    return;
                }

                outcomes[i] = await ShardScrubber.RunAsync(CreateProbes(shards[i]), shards[i], options, time, token);
                recorder?.Add(outcomes[i]);
                lock (sync)
                {
                    hasEnded |= outcomes[i].Copies.Any(EndsAfter);
                    reportRemaining(--remaining);
                }
            });
            return [.. outcomes.OfType<ShardOutcome>()];
        }
        catch (OperationCanceledException) when (gate.Breaks.Count > 0)
        {
            return [.. shards.Select((shard, i) => outcomes[i] ?? CreateUnchecked(shard))];
        }
        catch (OperationCanceledException) when (gate.HasWithheldSearch)
        {
            return [.. outcomes.OfType<ShardOutcome>()];
        }
        finally
        {
            foreach (var connection in connections.Values)
            {
                connection.Dispose();
            }
        }

        CopyProbe[] CreateProbes(ShardCopies shard) =>
            [.. shard.Copies.Select(copy => new CopyProbe(shard, copy, connections[copy.GrpcAddress]))];

        ShardOutcome CreateUnchecked(ShardCopies shard) =>
            new(shard, [.. CreateProbes(shard).Select(probe => probe.ToResult().AsUnchecked("the scrub stopped"))], []);
    }
}
