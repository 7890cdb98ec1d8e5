using System.Diagnostics;
using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Changes 1, 2 and 4: a snapshot carries no vectors, or those of other shards too, and a search crashes the worker
/// that installs it. The receiver's store has stale vectors of the shards that it joins, which must go.
/// </summary>
internal sealed class SnapshotRecipe(LabWorker sender, LabWorker receiver, Judge judge, RandomPoints random)
{
    // Without change 2, a snapshot of the first shard also covers the next two, whose ids are higher.
    private const ulong CopiedShard = 1;
    private const ulong SendersShard = 2;
    private const ulong ReceiversShard = 3;

    // This shard takes long enough to install for a search to arrive meanwhile.
    private const ulong LargeShard = 4;
    private const int LargeSize = 2000;
    private const int SmallSize = 10;
    private const int MaxLogLength = 10;

    private static readonly TimeSpan HeldUpSearch = TimeSpan.FromMilliseconds(100);
    private static readonly ulong[] JoinedShards = [CopiedShard, LargeShard];
    private static readonly string[] CopiedIds = Points.Ids("one", SmallSize);
    private static readonly string[] SendersIds = Points.Ids("two", SmallSize);
    private static readonly string[] StaleIds = Points.Ids("old", SmallSize);
    private static readonly string[] ReceiversIds = Points.Ids("own", SmallSize);

    public static async Task RunAsync(WorkerLab lab, Judge judge, RandomPoints random)
    {
        var recipe = new SnapshotRecipe(lab.AddWorker(), lab.AddWorker(), judge, random);
        await recipe.FillSeparateGroupsAsync();
        await recipe.PrepareJoinsAsync();
        await recipe.CopySmallShardAsync();
        await recipe.SearchDuringSnapshotAsync();
    }

    private async Task FillSeparateGroupsAsync()
    {
        await sender.Host(CopiedShard).Host(SendersShard).Host(LargeShard).StartAsync();
        await receiver.Host(CopiedShard).Host(ReceiversShard).Host(LargeShard).StartAsync();
        await sender.WaitUntilReadyAsync();
        await receiver.WaitUntilReadyAsync();

        await sender.WriteAllAsync(CopiedShard, Points.Numbered(CopiedIds));
        await sender.WriteAllAsync(SendersShard, Points.Numbered(SendersIds));
        await sender.WriteAllAsync(LargeShard, random.Scatter(Points.Ids("four", LargeSize)));
        await sender.PadLogAsync(CopiedShard, MaxLogLength);
        await sender.PadLogAsync(LargeShard, MaxLogLength);

        await receiver.WriteAllAsync(CopiedShard, Points.Numbered(StaleIds));
        await receiver.WriteAllAsync(ReceiversShard, Points.Numbered(ReceiversIds));
        await receiver.WriteAllAsync(LargeShard, random.Scatter(Points.Ids("old", LargeSize)));

        // This flushes the store, and leaves a stale tombstone for an id that the snapshot brings.
        await receiver.DeleteAsync(CopiedShard, CopiedIds[5]);
    }

    private async Task PrepareJoinsAsync()
    {
        // The receiver keeps only its store.
        await receiver.KillAsync();
        receiver.Home.Remove(
            $"node-{receiver.Id}", $"shard-{CopiedShard}", $"shard-{ReceiversShard}", $"shard-{LargeShard}");
        await receiver.PrepareToJoin(CopiedShard, sender).PrepareToJoin(LargeShard, sender).StartAsync();

        // A restarted worker sends a snapshot, however long its log is.
        await sender.RestartAsync();

        // A write gives each shard its index back, so that nothing depends on change 13.
        foreach (var shard in JoinedShards)
        {
            await sender.DeleteAsync(shard, LabWorker.UnusedId);
        }
    }

    private async Task CopySmallShardAsync()
    {
        await sender.AddMemberAsync(receiver, CopiedShard);
        Judge.Control(sender.HasSentSnapshot(), "a snapshot was sent");

        var copied = await receiver.CountStoredAsync(CopiedShard, CopiedIds);
        judge.Expect(1, copied == SmallSize, $"a snapshot brought {copied} of {SmallSize} vectors");
        var stale = await receiver.CountStoredAsync(CopiedShard, StaleIds);
        judge.Expect(1, stale == 0, "a snapshot leaves the old vectors in place");
        if (copied != SmallSize)
        {
            judge.Skip(2, "it needs change 1");
            return;
        }

        await CheckOtherShardsAsync();
        if (!judge.HasFailed(2))
        {
            var hits = await receiver.SearchAsync(CopiedShard, Points.Origin);
            judge.Expect(1, hits.Ids.Count == SmallSize, "after a snapshot, a search misses vectors");
        }
    }

    private async Task CheckOtherShardsAsync()
    {
        var foreign = await receiver.CountStoredAsync(CopiedShard, SendersIds);
        judge.Expect(2, foreign == 0, "a snapshot also carries another shard's vectors");

        await receiver.WaitUntilReadyAsync(ReceiversShard);
        var kept = await receiver.CountStoredAsync(ReceiversShard, ReceiversIds);
        judge.Expect(2, kept == SmallSize, "a snapshot deletes another shard's vectors");
    }

    private async Task SearchDuringSnapshotAsync()
    {
        await receiver.WaitUntilRunningAsync(LargeShard);
        judge.BlameCrashesOn(4);

        // If a search ends the recipe, the closing lab cancels this task.
        var joining = sender.AddMemberAsync(receiver, LargeShard);
        var errors = 0;
        var hasMetSnapshot = false;
        while (!joining.IsCompleted)
        {
            var stopwatch = Stopwatch.StartNew();
            var hits = await receiver.TrySearchAsync(LargeShard, random.NextVector(), k: 10, linearizable: false);
            errors += hits is null ? 1 : 0;

            // Before and after the snapshot, a search finds vectors at once.
            hasMetSnapshot |= hits is null or { Ids.Count: 0 } || stopwatch.Elapsed > HeldUpSearch;
        }

        await joining;
        Judge.Control(hasMetSnapshot, "a search arrived during the snapshot");
        judge.Expect(4, errors == 0, $"{errors} searches failed during a snapshot");
    }
}
