using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Scrubs shards: compares their copies, and asks the driver to mark the copies that lack vectors. The scrubber never
/// writes to workers.
/// </summary>
internal static class Scrubber
{
    private const int MaxConcurrentShards = 8;
    private const int MaxMarksPerCall = 200;

    /// <summary>Scrubs shards and shows the progress.</summary>
    /// <param name="admin">The driver's admin client.</param>
    /// <param name="shards">The shards whose copies are compared.</param>
    /// <param name="options">The sample size and the rate limit.</param>
    /// <param name="dryRun">Whether to only report incomplete copies, without marking them.</param>
    /// <param name="cancellationToken">Cancels the scrub. If the comparison is cancelled, nothing is marked.</param>
    public static async Task<ScrubReport> RunAsync(
        PlacementDriverAdmin admin, ImmutableArray<ShardCopies> shards, ScrubOptions options, bool dryRun, CancellationToken cancellationToken)
    {
        var copies = await ProgressDisplay.RunAsync("shards to scrub", report => CompareAsync(shards, options, report, cancellationToken));
        var report = new ScrubReport(dryRun, shards.Length, copies, MarkFailure: null);
        return dryRun ? report : await MarkIncompleteCopiesAsync(admin, report, cancellationToken);
    }

    /// <summary>Compares the copies of each shard.</summary>
    /// <returns>One result per copy, in the order of the input.</returns>
    internal static async Task<ImmutableArray<CopyResult>> CompareAsync(
        ImmutableArray<ShardCopies> shards, ScrubOptions options, Action<int> reportRemaining, CancellationToken cancellationToken)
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
                await ShardScrubber.RunAsync(probes, shards[i], options, time, token);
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
        foreach (var batch in incompleteByWorker.SelectMany(copies => copies.Chunk(MaxMarksPerCall)))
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
                report = report with { MarkFailure = failure.Detail.Length > 0 ? failure.Detail : failure.Message };
            }
        }

        return report;
    }
}
