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
internal static class Scrubber
{
    private const int MaxConcurrentShards = 8;
    private const int MaxShardsPerCall = 200;

    /// <summary>Scrubs shards and shows the progress.</summary>
    /// <param name="client">The driver's client.</param>
    /// <param name="shards">The shards whose copies are compared.</param>
    /// <param name="options">The sample size and the rate limit.</param>
    /// <param name="dryRun">Whether to only report incomplete copies, without marking them.</param>
    /// <param name="cancellationToken">Cancels the scrub. If the comparison is cancelled, nothing is marked.</param>
    public static async Task<ScrubReport> RunAsync(
        PlacementDriverClient client, ImmutableArray<ShardCopies> shards, ScrubOptions options, bool dryRun, CancellationToken cancellationToken)
    {
        var distances = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in shards.Select(shard => shard.Collection).Distinct(StringComparer.Ordinal))
        {
            distances[name] = (await client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name }, null, cancellationToken)).Value.Distance;
        }

        var copies = await ProgressDisplay.RunAsync("shards to scrub", report => CompareAsync(shards, distances, options, report, cancellationToken));
        var emptyShardIds = shards.Where(shard => !shard.NeverWritten).Select(shard => shard.ShardId)
            .Except(copies.Where(copy => copy.Sampled > 0 || copy.Status != CopyStatus.Ok).Select(copy => copy.ShardId));
        var report = new ScrubReport(dryRun, shards.Length, copies, MarkFailure: null, RecordFailure: null, [.. emptyShardIds]);
        return dryRun ? report : await RecordAsync(client.Admin, shards, await MarkIncompleteCopiesAsync(client.Admin, report, cancellationToken), cancellationToken);
    }

    /// <summary>Compares the copies of each shard.</summary>
    /// <returns>One result per copy, in the order of the input.</returns>
    private static async Task<ImmutableArray<CopyResult>> CompareAsync(
        ImmutableArray<ShardCopies> shards, Dictionary<string, string> distances, ScrubOptions options, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var connections = shards.SelectMany(shard => shard.Copies).Select(copy => copy.GrpcAddress).Distinct(StringComparer.Ordinal)
            .ToDictionary(address => address, address => new WorkerConnection(address, options, time), StringComparer.Ordinal);
        try
        {
            var (results, sync, remaining) = (new CopyResult[shards.Length][], new Lock(), shards.Length);
            reportRemaining(remaining);
            var parallelOptions = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentShards, CancellationToken = cancellationToken };
            await Parallel.ForAsync(0, shards.Length, parallelOptions, async (i, token) =>
            {
                CopyProbe[] probes = [.. shards[i].Copies.Select(copy => new CopyProbe(shards[i], copy, connections[copy.GrpcAddress]))];
                await ShardScrubber.RunAsync(probes, shards[i], distances[shards[i].Collection], options, time, token);
                results[i] = [.. probes.Select(probe => probe.ToResult())];
                lock (sync)
                {
                    reportRemaining(--remaining);
                }
            });
            return [.. results.SelectMany(copies => copies)];
        }
        finally
        {
            foreach (var connection in connections.Values)
            {
                connection.Dispose();
            }
        }
    }

    // Report the findings even if marking fails. They took a long time to collect, and the operator needs them to
    // decide what to refill.
    private static async Task<ScrubReport> MarkIncompleteCopiesAsync(PlacementDriverAdmin admin, ScrubReport report, CancellationToken cancellationToken)
    {
        var incompleteByWorker = report.Copies.Where(copy => copy.Status == CopyStatus.Lacking).GroupBy(copy => copy.WorkerId);
        foreach (var batch in incompleteByWorker.SelectMany(copies => copies.Chunk(MaxShardsPerCall)))
        {
            try
            {
                var request = new MarkCopiesRequest
                {
                    WorkerId = Display.Format(batch[0].WorkerId),
                    ShardIds = { batch.Select(copy => copy.ShardId) },
                    VectorIds = { batch.Select(copy => copy.Examples.MinBy(id => id.Length)) },
                };
                await admin.MarkCopiesAsync(request, null, cancellationToken);
                var marked = batch.ToHashSet();
                report = report with { Copies = [.. report.Copies.Select(copy => marked.Contains(copy) ? copy with { Marked = true } : copy)] };
            }
            catch (PlacementDriverException failure)
            {
                report = report with { MarkFailure = Describe(failure) };
            }
        }

        return report;
    }

    private static async Task<ScrubReport> RecordAsync(
        PlacementDriverAdmin admin, ImmutableArray<ShardCopies> shards, ScrubReport report, CancellationToken cancellationToken)
    {
        // An empty sample says nothing about a search-only worker, which may be receiving no writes at all.
        var checkedCopies = report.Copies.Where(copy => copy.Failure is null && (copy.Sampled > 0 || !copy.SearchOnly)).ToLookup(copy => copy.ShardId);
        var records = shards.Select(shard => new ScrubbedShard
        {
            ShardId = shard.ShardId,
            Epoch = shard.Epoch,
            CheckedWorkerIds = { checkedCopies[shard.ShardId].Select(copy => copy.WorkerId) },
            PoorIndexWorkerIds = { checkedCopies[shard.ShardId].Where(copy => copy.PoorIndex).Select(copy => copy.WorkerId) },
        });
        try
        {
            foreach (var batch in records.Chunk(MaxShardsPerCall))
            {
                await admin.RecordScrubAsync(new RecordScrubRequest { Shards = { batch } }, null, cancellationToken);
            }

            return report;
        }
        catch (PlacementDriverException failure)
        {
            // Older drivers and feature levels keep no record. That matters only if routes should avoid a replica.
            var isUnsupported = failure.StatusCode is StatusCode.Unimplemented or StatusCode.FailedPrecondition;
            return isUnsupported && !report.Copies.Any(copy => copy.PoorIndex) ? report : report with { RecordFailure = Describe(failure) };
        }
    }

    private static string Describe(PlacementDriverException failure) =>
        failure.StatusCode == StatusCode.Unimplemented ? "it runs an older version" : failure.Detail.Length > 0 ? failure.Detail : failure.Message;
}
