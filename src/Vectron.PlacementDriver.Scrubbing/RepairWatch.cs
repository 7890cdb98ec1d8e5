using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Follows repairs to their end, one round at a time. It runs the scrubs that they wait for, and scrubs each shard
/// again once it has its new copy.
/// </summary>
/// <param name="client">The driver's client.</param>
/// <param name="options">The sample size and the rate limit.</param>
/// <param name="shardIds">The shards that are being repaired.</param>
/// <param name="time">The clock.</param>
public sealed class RepairWatch(
    PlacementDriverClient client, ScrubOptions options, IEnumerable<ulong> shardIds, TimeProvider time)
{
    // The driver repairs a few shards at a time, in order of id. Scrubs of later ones would expire unused.
    private const int ShardsPerRound = 32;

    // A change of members makes copies unreadable for a moment, and the next heartbeats can end an obstacle.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Scrubber scrubber = new(client, options, time);
    private readonly SortedSet<ulong> remainingIds = [.. shardIds];
    private readonly Dictionary<ulong, long> troubleSinceTimestamps = [];
    private readonly SortedDictionary<ulong, string> failures = [];

    /// <summary>The pause between rounds. It lets heartbeats report recent writes, and deliver a new epoch.</summary>
    public static TimeSpan RoundPause { get; } = TimeSpan.FromSeconds(3);

    /// <summary>How many shards are neither known to be repaired, nor given up.</summary>
    public int Remaining => remainingIds.Count;

    /// <summary>Why shards were not found clean, by shard id.</summary>
    public IReadOnlyDictionary<ulong, string> Failures => failures;

    /// <summary>What the first remaining shard waits for; empty if that is not known.</summary>
    public string Outlook { get; private set; } = "";

    /// <summary>Looks at the next shards once.</summary>
    public async Task RunRoundAsync(CancellationToken cancellationToken)
    {
        ulong[] ids = [.. remainingIds.Take(ShardsPerRound)];
        var shards = await CopyListing.ReadListedAsync(client.Admin, ids, cancellationToken);
        foreach (var id in ids.Except(shards.Select(shard => shard.ShardId)))
        {
            Fail(id, "it was deleted or replaced");
        }

        Outlook = shards.FirstOrDefault()?.RepairOutlook ?? "";
        var byState = shards.Select(RepairPlan.WithReplicasOnly).ToLookup(shard => shard.RepairState);
        foreach (var shard in byState[RepairState.UnderWay].Concat(byState[RepairState.AwaitsScrub]))
        {
            troubleSinceTimestamps.Remove(shard.ShardId);
        }

        foreach (var shard in byState[RepairState.NeedsOperator])
        {
            FailIfLasting(shard.ShardId, shard.RepairOutlook.TrimEnd('.'));
        }

        ImmutableArray<ShardCopies> due = [.. byState[RepairState.AwaitsScrub], .. byState[RepairState.Unspecified]];
        if (!due.IsEmpty)
        {
            var scrub = await scrubber.RunAsync(due, reportRemaining: _ => { }, cancellationToken);
            await JudgeAsync(byState[RepairState.Unspecified], scrub, cancellationToken);
        }
    }

    private async Task JudgeAsync(IEnumerable<ShardCopies> finished, ScrubOutcome scrub, CancellationToken token)
    {
        if (scrub.StopReason is { } stopReason)
        {
            // Another scrub may crash another worker.
            Array.ForEach([.. remainingIds], id => Fail(id, $"the scrub stopped: {stopReason}"));
            return;
        }

        // The scrub may have proven a new copy, so the driver is asked again.
        var results = scrub.Copies.ToLookup(copy => copy.ShardId);
        var ids = finished.Select(shard => shard.ShardId).Where(results.Contains);
        foreach (var shard in await CopyListing.ReadListedAsync(client.Admin, ids, token))
        {
            if (FindFlaw(shard, results[shard.ShardId]) is { } flaw)
            {
                FailIfLasting(shard.ShardId, flaw);
            }
            else
            {
                remainingIds.Remove(shard.ShardId);
            }
        }
    }

    private static string? FindFlaw(ShardCopies shard, IEnumerable<CopyResult> results)
    {
        if (results.FirstOrDefault(result => result.Status != CopyStatus.Ok) is { } problem)
        {
            return problem.Describe();
        }

        if (results.All(result => result.Sampled == 0))
        {
            return "its scrub found no vectors, which proves nothing";
        }

        return shard.Copies.FirstOrDefault(copy => copy.Damaged) is { } damaged
            ? $"the copy on worker {damaged.WorkerId} still counts as damaged"
            : null;
    }

    private void FailIfLasting(ulong shardId, string reason)
    {
        troubleSinceTimestamps.TryAdd(shardId, time.GetTimestamp());
        if (time.GetElapsedTime(troubleSinceTimestamps[shardId]) >= Patience)
        {
            Fail(shardId, reason);
        }
    }

    private void Fail(ulong shardId, string reason)
    {
        remainingIds.Remove(shardId);
        failures[shardId] = reason;
    }
}
