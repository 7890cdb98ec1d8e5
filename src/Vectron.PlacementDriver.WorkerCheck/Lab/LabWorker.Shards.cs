using System.Diagnostics;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

// The steps that concern a shard's Raft group: its start, its snapshots, its index and new members.
internal sealed partial class LabWorker
{
    /// <summary>An id that no recipe writes.</summary>
    public const string UnusedId = "unused";

    // A snapshot follows 101 entries after the last one.
    private const int PaddingEntries = 110;

    private static readonly TimeSpan SnapshotLimit = TimeSpan.FromSeconds(30);

    // An earlier heartbeat may have been put together before the last step.
    private static readonly TimeSpan HeartbeatDelay = TimeSpan.FromSeconds(1);

    /// <summary>Whether the worker has ever sent a snapshot to another member.</summary>
    public bool HasSentSnapshot() => home.LogContains("is sending snapshot");

    /// <summary>Waits until all listed shards serve.</summary>
    public async Task WaitUntilReadyAsync()
    {
        foreach (var shard in record.Shards.Keys)
        {
            await WaitUntilReadyAsync(shard);
        }
    }

    /// <summary>Waits until a shard answers a get. That is linearizable, so a new member has then caught up.</summary>
    public Task WaitUntilReadyAsync(ulong shard) => AwaitShardAsync(() => GetAsync(shard, UnusedId));

    /// <summary>
    /// Waits until the worker runs a shard. Plain searches succeed even before it has joined the group.
    /// </summary>
    public Task WaitUntilRunningAsync(ulong shard) => AwaitShardAsync(() =>
        lab.WaitUntilAsync($"worker {Id} runs shard {shard}", async () =>
        {
            float[] ones = [.. Enumerable.Repeat(1f, ListedShard.Dimension)];
            var (hits, _) = await CallSearchAsync(shard, ones, k: 1, linearizable: false, ProbeTimeout);
            return hits is not null;
        }));

    /// <summary>Waits for a snapshot at or after a log index, and returns its index.</summary>
    public async Task<ulong> WaitForSnapshotAsync(ulong shard, ulong minIndex)
    {
        ulong found = 0;
        await lab.WaitUntilAsync(
            $"shard {shard} of worker {Id} has a snapshot at entry {minIndex}",
            () =>
            {
                found = home.ListSnapshots(shard).FirstOrDefault(index => index >= minIndex);
                return Task.FromResult(found > 0);
            },
            SnapshotLimit);
        return found;
    }

    /// <summary>Pushes all earlier writes behind a snapshot, so that a restart does not replay them.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="logLength">At least the number of entries that its log has now.</param>
    public async Task PadLogAsync(ulong shard, ulong logLength)
    {
        for (var i = 0; i < PaddingEntries; i++)
        {
            await DeleteAsync(shard, $"pad-{i}");
        }

        await WaitForSnapshotAsync(shard, logLength);
    }

    /// <summary>
    /// Returns the applied index that a new heartbeat reports for a shard, or 0 if it omits the shard.
    /// </summary>
    public async Task<ulong> WaitForReportedIndexAsync(ulong shard)
    {
        var now = Stopwatch.GetTimestamp();
        await lab.WaitUntilAsync(
            $"worker {Id} sends a heartbeat",
            () => Task.FromResult(record.FindHeartbeat(now, HeartbeatDelay) is not null));
        var heartbeat = record.FindHeartbeat(now, HeartbeatDelay)!;
        return heartbeat.ShardProgress.FirstOrDefault(progress => progress.ShardId == shard)?.AppliedIndex ?? 0;
    }

    /// <summary>Returns the first match among the worker's next few heartbeats, or null.</summary>
    public async Task<HeartbeatRequest?> FindHeartbeatAsync(int count, Func<HeartbeatRequest, bool> matches)
    {
        var first = record.Heartbeats.Count();
        for (var index = first; index < first + count; index++)
        {
            await lab.WaitUntilAsync(
                $"worker {Id} sends a heartbeat",
                () => Task.FromResult(record.Heartbeats.Count() > index));
            var heartbeat = record.Heartbeats.ElementAt(index);
            if (matches(heartbeat))
            {
                return heartbeat;
            }
        }

        return null;
    }

    /// <summary>
    /// Adds a prepared worker to a shard at this worker's next heartbeat, and waits until it has caught up.
    /// </summary>
    public async Task AddMemberAsync(LabWorker joiner, ulong shard)
    {
        await joiner.WaitUntilRunningAsync(shard);
        DriverRecord[] members = [record, joiner.Record];
        foreach (var member in members)
        {
            member.List(member.Shards[shard] with { Members = members, Bootstrap = false });
        }

        await joiner.WaitUntilReadyAsync(shard);
    }

    private async Task AwaitShardAsync(Func<Task> wait)
    {
        isAwaitingShard = true;
        try
        {
            await wait();
        }
        finally
        {
            isAwaitingShard = false;
        }
    }
}
