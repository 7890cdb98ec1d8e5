using System.Collections.Concurrent;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Tells the driver the outcomes of a scrub: findings within seconds, and clean results in batches. If a call fails,
/// this class keeps the error for the report instead of throwing. The findings took long to collect, and the operator
/// still needs them for the repair.
/// </summary>
internal sealed class ScrubRecorder(PlacementDriverAdmin admin)
{
    private const int MaxShardsPerCall = 200;

    // Limits the size of the driver's log entry. A shard may report a long vector id for every pair of its replicas.
    private const int MaxDifferencesPerCall = 200;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentQueue<ShardOutcome> pending = new();
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> marked = [];

    // An operator confirmed these workers' copies during the scrub, so the driver dropped the results for them.
    private readonly HashSet<ulong> confirmedWorkerIds = [];

    /// <summary>Why the driver failed to mark some copies; null if it did not.</summary>
    public string? MarkFailure { get; private set; }

    /// <summary>Why the driver failed to record some shards; null if it did not.</summary>
    public string? RecordFailure { get; private set; }

    /// <summary>Queues an outcome. Safe for concurrent callers.</summary>
    public void Add(ShardOutcome outcome) => pending.Enqueue(outcome);

    /// <summary>
    /// Updates <see cref="CopyResult.Marked"/> with the marks that the driver has set or cleared during this scrub.
    /// </summary>
    public CopyResult UpdateMark(CopyResult copy)
    {
        if (confirmedWorkerIds.Contains(copy.WorkerId))
        {
            return copy with { Marked = false };
        }

        return marked.Contains((copy.ShardId, copy.WorkerId)) ? copy with { Marked = true } : copy;
    }

    /// <summary>Sends outcomes until the scrub has ended and none is left.</summary>
    public async Task RunAsync(Task scrub, TimeProvider time, CancellationToken cancellationToken)
    {
        var isLast = false;
        while (!isLast)
        {
            // Wait until the scrub ends or the interval has passed. The caller handles a failure of the scrub.
            await scrub.WaitAsync(CheckInterval, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            isLast = scrub.IsCompleted;
            while (IsBatchDue(isLast))
            {
                var batch = TakeBatch();
                await MarkAsync([.. batch.Where(outcome => !outcome.IsStoredInFull)], cancellationToken);
                await RecordAsync(batch, cancellationToken);
            }
        }
    }

    private bool IsBatchDue(bool hasScrubEnded)
    {
        var hasEnough = hasScrubEnded ? !pending.IsEmpty : pending.Count >= MaxShardsPerCall;
        return hasEnough || pending.Any(outcome => outcome.IsUrgent);
    }

    private List<ShardOutcome> TakeBatch()
    {
        var (batch, differences) = (new List<ShardOutcome>(), 0);
        while (batch.Count < MaxShardsPerCall && differences < MaxDifferencesPerCall && pending.TryDequeue(out var outcome))
        {
            batch.Add(outcome);
            differences += outcome.Differences.Length;
        }

        batch.Sort((left, right) => left.Shard.ShardId.CompareTo(right.Shard.ShardId));
        return batch;
    }

    // Below feature level 5, marking a copy as lacking needs a separate call. From level 5 on, RecordScrub sets marks.
    private async Task MarkAsync(ShardOutcome[] batch, CancellationToken cancellationToken)
    {
        foreach (var copies in GetCopiesToMark(batch).GroupBy(copy => copy.WorkerId))
        {
            try
            {
                var request = new MarkCopiesRequest
                {
                    WorkerId = Display.Format(copies.Key),
                    ShardIds = { copies.Select(copy => copy.ShardId) },
                    VectorIds = { copies.Select(copy => copy.GetShortestId()) },
                };
                await admin.MarkCopiesAsync(request, null, cancellationToken);
                marked.UnionWith(copies.Select(copy => (copy.ShardId, copy.WorkerId)));
            }
            catch (PlacementDriverException failure)
            {
                MarkFailure = Describe(failure);
            }
        }
    }

    private async Task RecordAsync(List<ShardOutcome> batch, CancellationToken cancellationToken)
    {
        var copiesToMark = GetCopiesToMark(batch.Where(outcome => outcome.IsStoredInFull)).ToArray();
        try
        {
            var request = new RecordScrubRequest { Shards = { batch.Select(outcome => outcome.ToRecord()) } };
            var response = await admin.RecordScrubAsync(request, null, cancellationToken);
            confirmedWorkerIds.UnionWith(response.Value.ConfirmedWorkerIds);
            marked.UnionWith(copiesToMark.Select(copy => (copy.ShardId, copy.WorkerId)));
        }
        catch (PlacementDriverException failure)
        {
            // Older drivers and feature levels do not support RecordScrub. Ignore their refusal, unless the driver
            // expected the result, or routes should avoid a replica with a poor search index.
            var isUnsupported = failure.StatusCode is StatusCode.Unimplemented or StatusCode.FailedPrecondition;
            var mayIgnore = isUnsupported && !batch.Any(NeedsRecord);
            if (!mayIgnore)
            {
                RecordFailure = Describe(failure);

                // The failed call also carried the marks, if the batch had any.
                MarkFailure = copiesToMark.Length > 0 ? RecordFailure : MarkFailure;
            }
        }
    }

    private static bool NeedsRecord(ShardOutcome outcome) =>
        outcome.IsStoredInFull || outcome.Copies.Any(copy => copy.PoorIndex);

    private static IEnumerable<CopyResult> GetCopiesToMark(IEnumerable<ShardOutcome> batch) => batch.SelectMany(outcome => outcome.Copies.Where(outcome.ShouldMark));

    private static string Describe(PlacementDriverException failure) => failure switch
    {
        { StatusCode: StatusCode.Unimplemented } => "it runs an older version",
        { Detail.Length: > 0 } => failure.Detail,
        _ => failure.Message,
    };
}
