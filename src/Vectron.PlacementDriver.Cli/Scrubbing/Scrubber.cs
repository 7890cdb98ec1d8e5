using System.Collections.Immutable;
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

    // Shards share their workers' rate. More of them at once than it can feed would only delay every verdict.
    private const int CallsPerSecondForOneShard = 200;

    /// <summary>Scrubs shards and shows the progress.</summary>
    public Task<ScrubReport> RunWithProgressAsync(ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken) =>
        ProgressDisplay.RunAsync("shards to scrub", reportRemaining => RunAsync(shards, reportRemaining, cancellationToken));

    /// <summary>Scrubs shards, in the given order. The report lists them in that order too.</summary>
    public async Task<ScrubReport> RunAsync(ImmutableArray<ShardCopies> shards, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        await FillInDistancesAsync(shards, cancellationToken);
        var recorder = new ScrubRecorder(client.Admin);
        var comparison = CompareAsync(shards, options.DryRun ? null : recorder, reportRemaining, cancellationToken);
        await Task.WhenAll(comparison, recorder.RunAsync(comparison, time, cancellationToken));

        var outcomes = await comparison;
        return new ScrubReport(
            options.DryRun,
            shards.Length,
            [.. outcomes.SelectMany(outcome => outcome.GetReportedCopies()).Select(copy => recorder.HasMarked(copy) ? copy with { Marked = true } : copy)],
            recorder.MarkFailure,
            recorder.RecordFailure,
            [.. outcomes.Where(outcome => outcome.IsEmpty).Select(outcome => outcome.Shard.ShardId)]);
    }

    // Nodes before version 1.1 leave the distance out of their list.
    private async Task FillInDistancesAsync(ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken)
    {
        foreach (var collection in shards.Where(shard => shard.Distance.Length == 0).GroupBy(shard => shard.Collection, StringComparer.Ordinal))
        {
            var status = await client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = collection.Key }, null, cancellationToken);
            foreach (var shard in collection)
            {
                shard.Distance = status.Value.Distance;
            }
        }
    }

    private async Task<ShardOutcome[]> CompareAsync(
        ImmutableArray<ShardCopies> shards, ScrubRecorder? recorder, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        var connections = shards.SelectMany(shard => shard.Copies).Select(copy => copy.GrpcAddress).Distinct(StringComparer.Ordinal)
            .ToDictionary(address => address, address => new WorkerConnection(address, options, time), StringComparer.Ordinal);
        try
        {
            var (outcomes, sync, remaining) = (new ShardOutcome[shards.Length], new Lock(), shards.Length);
            reportRemaining(remaining);
            var concurrency = (int)Math.Clamp((long)connections.Count * options.Rate / CallsPerSecondForOneShard, MinConcurrentShards, MaxConcurrentShards);
            await Parallel.ForAsync(0, shards.Length, new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = cancellationToken }, async (i, token) =>
            {
                CopyProbe[] probes = [.. shards[i].Copies.Select(copy => new CopyProbe(shards[i], copy, connections[copy.GrpcAddress]))];
                outcomes[i] = await ShardScrubber.RunAsync(probes, shards[i], options, time, token);
                recorder?.Add(outcomes[i]);
                lock (sync)
                {
                    reportRemaining(--remaining);
                }
            });
            return outcomes;
        }
        finally
        {
            foreach (var connection in connections.Values)
            {
                connection.Dispose();
            }
        }
    }
}
