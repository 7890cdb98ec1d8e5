using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Changes 3 and 13: a restart replays nothing from before the last snapshot. So if the last write causes a snapshot,
/// a kill loses the vectors that were not flushed, and the shard's index unless it was saved.
/// </summary>
internal static class KilledWorkerRecipe
{
    private const ulong SnapshotShard = 1;
    private const ulong SmallShard = 2;

    // The n-th write is entry n + 2, and entry 101 causes a snapshot.
    private const int Writes = 99;
    private const ulong SnapshotIndex = Writes + 2;
    private const int SmallShardWrites = 3;
    private const ulong SmallShardIndex = SmallShardWrites + 2;

    // The Raft library panics with these words if a replica without a log opens with an index.
    private const string IndexWithoutLogPanic = "new node at non-zero index";

    // The timer would flush the store. So would a delete, which is why this recipe has none.
    private static readonly (string, string) NoFlush = ("VECTRON_BACKGROUND_SYNC_MS", "3600000");

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var worker = lab.AddWorker(NoFlush).Host(SnapshotShard).Host(SmallShard);
        var joiner = lab.AddWorker(NoFlush);
        var ids = Points.Ids("v", Writes);
        await worker.StartAsync();
        await worker.WaitUntilReadyAsync();
        await WriteUntilSnapshotAsync(worker, ids);

        await worker.RestartAsync();
        var kept = await worker.CountStoredAsync(SnapshotShard, ids);
        judge.Expect(3, kept == Writes, $"after a kill, {kept} of {Writes} acknowledged writes are left");

        await CheckIndexesAsync(worker, judge);
        if (!judge.HasFailed(13))
        {
            await CheckNewMemberAsync(worker, joiner, judge);
        }

        if (!judge.HasFailed(13))
        {
            await CheckRemovedFolderAsync(worker, joiner, judge);
        }
    }

    private static async Task WriteUntilSnapshotAsync(LabWorker worker, string[] ids)
    {
        foreach (var point in Points.Line(1, SmallShardWrites))
        {
            await worker.WriteAsync(SmallShard, point);
        }

        foreach (var (i, id) in ids.Index())
        {
            await worker.WriteAsync(SnapshotShard, Points.Create(id, Points.OnAxis(i)));
        }

        var index = await worker.WaitForSnapshotAsync(SnapshotShard, SnapshotIndex);
        Judge.Control(index == SnapshotIndex, $"the snapshot is at entry {SnapshotIndex}");
    }

    private static async Task CheckIndexesAsync(LabWorker worker, Judge judge)
    {
        judge.Expect(
            13, await ReportsSnapshotAsync(worker), "after a restart, an idle shard does not report its index");
        var otherIndex = await worker.WaitForReportedIndexAsync(SmallShard);
        judge.Expect(13, otherIndex == SmallShardIndex, "after a restart, a shard reports the index of another");

        await worker.RestartAsync();
        judge.Expect(
            13, await ReportsSnapshotAsync(worker), "after a second restart, an idle shard does not report its index");
    }

    // A new member ignores a snapshot whose sender believes that it has applied nothing.
    private static async Task CheckNewMemberAsync(LabWorker leader, LabWorker joiner, Judge judge)
    {
        await joiner.PrepareToJoin(SnapshotShard, leader).StartAsync();
        await leader.AddMemberAsync(joiner, SnapshotShard);
        judge.Expect(13, await ReportsSnapshotAsync(joiner), "a new member ignores the snapshot of a restarted worker");

        await joiner.RestartAsync();
        judge.Expect(
            13,
            await ReportsSnapshotAsync(joiner),
            "after a restart, a member that got its shard by a snapshot does not report its index");
    }

    // The saved index must go with the shard's folder. An index that remains was in the shared store.
    private static async Task CheckRemovedFolderAsync(LabWorker leader, LabWorker member, Judge judge)
    {
        // A member that has lost its log would panic at its leader's next message.
        await leader.KillAsync();
        await member.KillAsync();
        member.Home.Remove($"node-{member.Id}", $"shard-{SnapshotShard}");
        member.PrepareToJoin(SnapshotShard, leader);
        judge.Expect(13, !await StartsWithIndexAsync(member), "a shard's index is saved outside the shard's folder");
    }

    private static async Task<bool> StartsWithIndexAsync(LabWorker worker)
    {
        try
        {
            await worker.StartAsync();
            await worker.WaitUntilRunningAsync(SnapshotShard);
            return await worker.WaitForReportedIndexAsync(SnapshotShard) != 0;
        }
        catch (WorkerCrashException) when (worker.Home.LogContains(IndexWithoutLogPanic))
        {
            await worker.KillAsync();
            return true;
        }
    }

    private static async Task<bool> ReportsSnapshotAsync(LabWorker worker) =>
        await worker.WaitForReportedIndexAsync(SnapshotShard) == SnapshotIndex;
}
