using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 16: a worker that runs an old copy of a shard returns to it under a new node id. The old copy comes from a
/// group of its own, so the leader's log deletes none of its vectors. Later it must skip the shard under a lower id,
/// and without its Raft log.
/// </summary>
internal sealed class RejoinRecipe(LabWorker leader, LabWorker returner, Judge judge)
{
    private const int Change = 16;
    private const ulong Shard = 1;

    // An erase with too wide a range also hits this shard, whose id is higher.
    private const ulong OtherShard = 2;

    // A shard without a folder. It can start while the Raft logs are hidden.
    private const ulong FreshShard = 3;
    private const int Size = 10;

    // The list arrives with one heartbeat, and the next one shows its effect. An erase may delay that one.
    private const int HeartbeatsForStart = 4;

    // A transfer and a removal take a heartbeat each, and only every third heartbeat has the members.
    private const int HeartbeatsForTakeover = 10;

    private static readonly string[] CurrentIds = Points.Ids("new", Size);
    private static readonly string[] OldIds = Points.Ids("old", Size);
    private static readonly string[] OtherIds = Points.Ids("own", Size);

    private ulong NodeId => returner.Record.Shards[Shard].GetNodeId(returner.Record);

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var recipe = new RejoinRecipe(lab.AddWorker(), lab.AddWorker(), judge);
        await recipe.FillSeparateGroupsAsync();
        judge.BlameCrashesOn(Change);
        Func<Task>[] steps =
        [
            recipe.EraseAsync, recipe.JoinAsync, recipe.TakeOverAsync, recipe.RestartAsync,
            recipe.ListFirstIdAsync, recipe.StartWithoutLogAsync,
        ];
        foreach (var step in steps.TakeWhile(_ => !judge.HasFailed(Change)))
        {
            await step();
        }
    }

    private async Task FillSeparateGroupsAsync()
    {
        await leader.Host(Shard).StartAsync();
        await returner.Host(Shard).Host(OtherShard).StartAsync();
        await leader.WaitUntilReadyAsync();
        await returner.WaitUntilReadyAsync();

        await leader.WriteAllAsync(Shard, Points.Numbered(CurrentIds));
        await returner.WriteAllAsync(Shard, Points.Numbered(OldIds));
        await returner.WriteAllAsync(OtherShard, Points.Numbered(OtherIds));
        Judge.Control(await returner.WaitForReportedIndexAsync(Shard) > 0, "the old copy reports an index");
    }

    private async Task EraseAsync()
    {
        leader.Record.List(leader.Record.Shards[Shard] with { ReturnedWorker = returner.Record });
        returner.PrepareToJoin(Shard, leader);
        var heartbeat = await returner.FindHeartbeatAsync(
            HeartbeatsForStart, beat => beat.ShardNodes.Any(node => node.ShardId == Shard && node.NodeId == NodeId));
        judge.Expect(Change, heartbeat is not null, "the new node id is not reported");
        if (heartbeat is null)
        {
            return;
        }

        var hasIndex = heartbeat.ShardProgress.Any(progress => progress is { ShardId: Shard, AppliedIndex: > 0 });
        judge.Expect(Change, !hasIndex, "the new replica reports the old copy's index");
        var kept = await returner.CountStoredAsync(OtherShard, OtherIds);
        judge.Expect(Change, kept == Size, "the erase deletes another shard's vectors");
    }

    private async Task JoinAsync()
    {
        await leader.AddMemberAsync(returner, Shard);
        var old = await returner.CountStoredAsync(Shard, OldIds);
        judge.Expect(Change, old == 0, "a return leaves the old vectors in place");
        var copied = await returner.CountStoredAsync(Shard, CurrentIds);
        judge.Expect(Change, copied == Size, $"a return brought {copied} of {Size} vectors");
    }

    // The returned replica must find itself among the replicas, or it removes nobody.
    private async Task TakeOverAsync()
    {
        foreach (var record in new[] { leader.Record, returner.Record })
        {
            record.List(record.Shards[Shard] with { Members = [returner.Record] });
        }

        var heartbeat = await returner.FindHeartbeatAsync(
            HeartbeatsForTakeover,
            beat => beat.ShardMembership.Any(group => group.ShardId == Shard && group.NodeIds.SequenceEqual([NodeId])));
        judge.Expect(Change, heartbeat is not null, "a returned leader does not change or report its members");
    }

    // No other member is left that could hide a second erase.
    private async Task RestartAsync()
    {
        await leader.KillAsync();
        await returner.KillAsync();
        await returner.StartAsync();
        await returner.WaitUntilReadyAsync();
        var kept = await returner.CountStoredAsync(Shard, CurrentIds);
        judge.Expect(Change, kept == Size, "a restart erases the returned replica");
    }

    // A driver that was restored from an older backup does that.
    private async Task ListFirstIdAsync()
    {
        var returned = returner.Record.Shards[Shard];
        await returner.KillAsync();
        returner.Record.List(returned with { ReturnedWorker = null });
        judge.Expect(Change, await SkipsShardAtStartAsync(OtherShard), "a shard starts under a lower node id");
        await returner.KillAsync();
        returner.Record.List(returned);
    }

    private async Task StartWithoutLogAsync()
    {
        // The other shard would panic without its log.
        var returned = returner.Record.Shards[Shard];
        returner.Record.ClearList();
        returner.Host(FreshShard).Record.List(returned);
        returner.Home.HideRaftLogs();
        var isSkipped = await SkipsShardAtStartAsync(FreshShard);
        judge.Expect(Change, isSkipped, "a member starts anew when its Raft log is missing");
        if (!isSkipped)
        {
            return;
        }

        await returner.KillAsync();
        returner.Home.RestoreRaftLogs();
        returner.Record.ClearList();
        returner.Record.List(returned);
        await returner.StartAsync();
        await returner.WaitUntilReadyAsync();
        var kept = await returner.CountStoredAsync(Shard, CurrentIds);
        judge.Expect(Change, kept == Size, "a skipped shard loses its vectors");
    }

    // A worker reports all shards of a list at once. So a second shard shows that the list was applied.
    private async Task<bool> SkipsShardAtStartAsync(ulong secondShard)
    {
        await returner.StartAsync();
        var heartbeat = await returner.FindHeartbeatAsync(
            HeartbeatsForStart, beat => beat.RunningShards.Contains(secondShard));
        Judge.Control(heartbeat is not null, $"shard {secondShard} starts");
        return !heartbeat!.RunningShards.Contains(Shard);
    }
}
