using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// Runs the scrubs that the driver needs before it removes replicas for a lower replication factor. One is enough for a quiet
/// shard. Writes make a scrub expire, so a busy shard is scrubbed again until its surplus replicas are gone.
/// </summary>
internal sealed class RemovalScrub(PlacementDriverClient client, string collection, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    // Within this time, heartbeats show a write, and bring workers a new epoch.
    private static readonly TimeSpan HeartbeatTime = TimeSpan.FromSeconds(6);

    // By default, removals wait for five minutes after a worker has started.
    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(6);

    // The shards whose replicas could all be read, with their applied index before their last scrub.
    private readonly Dictionary<ulong, ulong> scrubbedIndexes = [];
    private readonly List<CopyResult> problems = [];

    /// <summary>Why the scrubs stopped early; null if they did not.</summary>
    public string? StopReason { get; private set; }

    /// <summary>Whether an earlier <c>--accept-loss</c> is still in force.</summary>
    public async Task<bool> IsWaivedAsync(CancellationToken cancellationToken) =>
        (await ListAsync(cancellationToken)).Any(shard => shard.SurplusCheck == SurplusCheck.Waived);

    /// <summary>Scrubs the shards that have surplus replicas, unless their copies are known to be complete.</summary>
    /// <returns>A sentence about the first scrub, or null if none was needed; and warnings about what still waits.</returns>
    public async Task<(string? Summary, ImmutableArray<string> Warnings)> RunAsync(int replicationFactor, ScrubOptions options, CancellationToken cancellationToken)
    {
        var warnings = new List<string>();
        try
        {
            var waiting = (await ListAsync(cancellationToken)).RemoveAll(shard => shard.ScrubStart is null
                || shard.Copies.Count(copy => !copy.SearchOnly) <= replicationFactor
                || shard is { KnownComplete: true, RemovalObstacle: "" });
            if (waiting.IsEmpty)
            {
                return (null, []);
            }

            var scrubber = new Scrubber(client, options, time);
            var report = await scrubber.RunWithProgressAsync(waiting, cancellationToken);
            var unreadIds = report.Copies.Where(copy => copy is { SearchOnly: false, Failure: not null }).Select(copy => copy.ShardId).ToHashSet();
            unreadIds.UnionWith(report.EmptyShardIds);
            StopReason = report.StopReason;
            problems.AddRange(report.GetProblems());
            Follow(waiting.Where(shard => report.RecordFailure is null && !unreadIds.Contains(shard.ShardId)));
            warnings.AddRange(report.EmptyShardIds.IsEmpty ? [] : [$"nothing was compared in {report.DescribeEmptyShards()}: no replica returned a vector"]);
            warnings.AddRange(report.RecordFailure is null ? [] : [$"the driver could not record the scrub: {report.RecordFailure}"]);
            warnings.AddRange(await FollowRemovalsAsync(scrubber, cancellationToken) ? [] : [$"no replica was removed for {StallLimit.Minutes} minutes; see 'vectron-pd doctor'"]);
            var stillWaiting = (await ListAsync(cancellationToken)).RemoveAll(shard => shard.RemovalObstacle == "");
            if (StopReason is not null)
            {
                warnings.Add("removals wait for a scrub, but another scrub may crash another worker");
            }
            else if (stillWaiting is [var first, ..])
            {
                warnings.Add($"the removal waits in {Plural.Of(stillWaiting.Length, "shard")}: {first.RemovalObstacle}");
            }

            return ($"A scrub compared {report.DescribeSample()}. A sample can miss a small loss.", [.. DescribeProblems(), .. warnings]);
        }
        catch (PlacementDriverException failure)
        {
            return (null, [.. DescribeProblems(), $"the change is accepted, but its scrub failed, so removals may wait; see 'vectron-pd doctor': {failure.Message}"]);
        }
    }

    private IEnumerable<string> DescribeProblems() => problems.DistinctBy(copy => copy.WorkerId).Select(copy => copy.Describe());

    // Returns false if the removals have stalled.
    private async Task<bool> FollowRemovalsAsync(Scrubber scrubber, CancellationToken cancellationToken)
    {
        var reportRemaining = ProgressDisplay.CreateLines("busy shards, which need a new scrub for each removal", CommandOutput.WriteNote, time);
        var (lastScrub, lastRemoval, copyCount) = (time.GetTimestamp(), time.GetTimestamp(), int.MaxValue);
        while (StopReason is null
            && await ListShrinkingAsync(cancellationToken) is [_, ..] shards
            && !await AreRemovalsPausedAsync(cancellationToken))
        {
            if (shards.Sum(shard => shard.Copies.Count) is var count && count < copyCount)
            {
                (lastRemoval, copyCount) = (time.GetTimestamp(), count);
            }
            else if (time.GetElapsedTime(lastRemoval) >= StallLimit)
            {
                return false;
            }

            var busy = shards.RemoveAll(shard => shard.SurplusCheck != SurplusCheck.Due && shard.ScrubStart.AppliedIndex == scrubbedIndexes[shard.ShardId]);
            if (time.GetElapsedTime(lastScrub) >= HeartbeatTime)
            {
                if (busy.IsEmpty)
                {
                    break;
                }

                reportRemaining(busy.Length);
                if (busy.RemoveAll(shard => shard.SurplusCheck != SurplusCheck.Due) is [_, ..] due)
                {
                    await ScrubAgainAsync(scrubber, due, cancellationToken);
                    lastScrub = time.GetTimestamp();
                }
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        return true;
    }

    // A change of members makes copies unreadable for a moment. That is no finding: the shard stays due, and is tried again.
    private async Task ScrubAgainAsync(Scrubber scrubber, ImmutableArray<ShardCopies> shards, CancellationToken cancellationToken)
    {
        var report = await scrubber.RunAsync(shards, reportRemaining: _ => { }, cancellationToken);
        problems.AddRange(report.GetProblems().Where(copy => copy.Status != CopyStatus.Unchecked));
        StopReason = report.StopReason;
        Follow(shards);
    }

    private void Follow(IEnumerable<ShardCopies> shards)
    {
        foreach (var shard in shards)
        {
            scrubbedIndexes[shard.ShardId] = shard.ScrubStart.AppliedIndex;
        }
    }

    // The shards that have a removal ahead of them, and wait for nothing but scrubs.
    private async Task<ImmutableArray<ShardCopies>> ListShrinkingAsync(CancellationToken cancellationToken) =>
    [
        .. (await ListAsync(cancellationToken)).Where(shard => scrubbedIndexes.ContainsKey(shard.ShardId)
            && shard is { SurplusCheck: SurplusCheck.Due } or { SurplusCheck: SurplusCheck.Done, RemovalObstacle: "" }),
    ];

    private async Task<bool> AreRemovalsPausedAsync(CancellationToken cancellationToken) =>
        (await client.Admin.GetSchedulingAsync(new GetSchedulingRequest(), null, cancellationToken)).Value is var scheduling
        && (scheduling.Freeze is not null || scheduling.Pauses.Any(pause => pause.Kind == "repair"));

    private async Task<ImmutableArray<ShardCopies>> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await CopyListing.ReadAsync(client.Admin, new DescribeCopiesRequest { Collection = collection }, cancellationToken)).Shards;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            // A driver that cannot list copies waits for no scrub.
            return [];
        }
    }
}
