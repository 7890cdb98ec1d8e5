using System.Collections.Concurrent;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Tells the driver the outcomes of a scrub: findings within seconds, and clean results in batches. If a call fails,
/// this class keeps the error for the report instead of throwing. The findings took long to collect, and the operator
/// still needs them for the repair.
/// </summary>
/// <remarks>Each outcome is sent as a <em>record</em>, which includes the marks for bad copies.</remarks>
internal sealed class ScrubRecorder(PlacementDriverAdmin admin)
{
    private const int MaxShardsPerCall = 200;

    // Limits the size of the driver's log entry. A shard may report a long vector id for every pair of its replicas,
    // and for every poor index.
    private const int MaxVectorIdsPerCall = 200;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentQueue<ShardOutcome> pending = new();

    // The copies whose marks were sent to the driver successfully during this scrub.
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> marked = [];

    // An operator confirmed these workers' copies during the scrub, so the driver dropped the results for them.
    private readonly HashSet<ulong> confirmedWorkerIds = [];

    /// <summary>Why some marks were not stored; or null.</summary>
    public string? MarkingError { get; private set; }

    /// <summary>Why some records were not stored; or null.</summary>
    public string? RecordingError { get; private set; }

    /// <summary>Queues an outcome. Safe for concurrent callers.</summary>
    public void Add(ShardOutcome outcome) => pending.Enqueue(outcome);

    /// <summary>
    /// Returns the result with <see cref="CopyResult.Marked"/> as it is now, because the driver may have set or cleared
    /// the mark during this scrub.
    /// </summary>
    public CopyResult WithCurrentMark(CopyResult copy)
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
        var hasScrubEnded = false;
        while (!hasScrubEnded)
        {
            // Wait until the scrub ends or the interval has passed. The caller handles a failure of the scrub.
            await scrub.WaitAsync(CheckInterval, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            hasScrubEnded = scrub.IsCompleted;
            while (IsBatchDue(hasScrubEnded))
            {
                await SendAsync(TakeBatch(), cancellationToken);
            }
        }
    }

    private bool IsBatchDue(bool hasScrubEnded)
    {
        if (hasScrubEnded)
        {
            return !pending.IsEmpty;
        }

        return pending.Count >= MaxShardsPerCall || pending.Any(outcome => outcome.IsUrgent);
    }

    private List<ShardOutcome> TakeBatch()
    {
        var batch = new List<ShardOutcome>();
        var vectorIdCount = 0;
        while (pending.TryDequeue(out var outcome))
        {
            batch.Add(outcome);
            vectorIdCount += outcome.Differences.Length
                + outcome.Results.Count(copy => copy.MissedId is not null)
                + outcome.Results.Count(copy => copy.SettledId is not null);
            var isFull = batch.Count >= MaxShardsPerCall || vectorIdCount >= MaxVectorIdsPerCall;
            if (isFull)
            {
                break;
            }
        }

        batch.Sort((left, right) => left.Shard.ShardId.CompareTo(right.Shard.ShardId));
        return batch;
    }

    private async Task SendAsync(List<ShardOutcome> batch, CancellationToken cancellationToken)
    {
        var marks = batch.SelectMany(outcome => outcome.Results.Where(outcome.ShouldMark)).ToArray();
        try
        {
            var request = new RecordScrubRequest { Shards = { batch.Select(outcome => outcome.ToRecord()) } };
            var response = await admin.RecordScrubAsync(request, call: null, cancellationToken);
            confirmedWorkerIds.UnionWith(response.Value.ConfirmedWorkerIds);
            marked.UnionWith(marks.Select(copy => (copy.ShardId, copy.WorkerId)));
        }
        catch (PlacementDriverException failure)
        {
            RecordingError = failure.Detail.Length > 0 ? failure.Detail : failure.Message;
            if (marks.Length > 0)
            {
                MarkingError = RecordingError;
            }
        }
    }
}
