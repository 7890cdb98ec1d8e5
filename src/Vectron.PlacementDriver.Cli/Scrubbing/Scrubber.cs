using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Scrubs shards, and asks the driver to mark the copies that lack vectors. It never writes to workers.
/// </summary>
internal static class Scrubber
{
    private const int MaxConcurrentShards = 8;
    private const int MaxMarksPerCall = 200;

    /// <summary>Scrubs shards and shows the progress.</summary>
    /// <param name="admin">The driver.</param>
    /// <param name="shards">The copies to compare.</param>
    /// <param name="options">The sample size and the rate limit.</param>
    /// <param name="dryRun">Whether to skip the marking.</param>
    /// <param name="cancellationToken">Stops the scrub; nothing is marked then.</param>
    public static async Task<ScrubReport> RunAsync(
        PlacementDriverAdmin admin, ImmutableArray<ShardCopies> shards, ScrubOptions options, bool dryRun, CancellationToken cancellationToken)
    {
        var copies = await ProgressDisplay.RunAsync("shards to scrub", report => CompareAsync(shards, options, report, cancellationToken));
        var report = new ScrubReport(dryRun, shards.Length, copies, MarkFailure: null);
        return dryRun ? report : await MarkAsync(admin, report, cancellationToken);
    }

    /// <summary>Compares the copies of each shard.</summary>
    /// <returns>One result per copy, in the order of the input.</returns>
    internal static async Task<ImmutableArray<CopyResult>> CompareAsync(
        ImmutableArray<ShardCopies> shards, ScrubOptions options, Action<int> report, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var workers = shards.SelectMany(shard => shard.Copies).Select(copy => copy.GrpcAddress).Distinct(StringComparer.Ordinal)
            .ToDictionary(address => address, address => new WorkerConnection(address, options, time), StringComparer.Ordinal);
        try
        {
            var (results, sync, left) = (new CopyResult[shards.Length][], new Lock(), shards.Length);
            report(left);
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentShards, CancellationToken = cancellationToken };
            await Parallel.ForAsync(0, shards.Length, parallel, async (i, token) =>
            {
                CopyProbe[] probes = [.. shards[i].Copies.Select(copy => new CopyProbe(shards[i], copy, workers[copy.GrpcAddress]))];
                await ShardScrub.RunAsync(probes, shards[i], options, time, token);
                results[i] = [.. probes.Select(probe => probe.ToResult())];
                lock (sync)
                {
                    report(--left);
                }
            });
            return [.. results.SelectMany(copies => copies)];
        }
        finally
        {
            foreach (var worker in workers.Values)
            {
                worker.Dispose();
            }
        }
    }

    // Report the findings even if marking fails. They took a long time to collect, and the operator needs them to
    // decide what to refill.
    private static async Task<ScrubReport> MarkAsync(PlacementDriverAdmin admin, ScrubReport report, CancellationToken cancellationToken)
    {
        var byWorker = report.Copies.Where(copy => copy.Status == CopyStatus.Lacking).GroupBy(copy => copy.WorkerId);
        foreach (var lacking in byWorker.SelectMany(copies => copies.Chunk(MaxMarksPerCall)))
        {
            try
            {
                var request = new MarkCopiesRequest
                {
                    WorkerId = Sheet.Of(lacking[0].WorkerId),
                    ShardIds = { lacking.Select(copy => copy.ShardId) },
                    VectorIds = { lacking.Select(copy => copy.Examples.MinBy(id => id.Length)) },
                };
                await admin.MarkCopiesAsync(request, null, cancellationToken);
                var marked = lacking.ToHashSet();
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
