using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>Change 7: the tombstone of a deleted id hides it from searches, even after it is written again.</summary>
/// <remarks>It cannot plant the tombstones of an earlier build, which the change must drop too.</remarks>
internal static class TombstonesRecipe
{
    private const ulong Shard = 1;
    private const int PointCount = 12;
    private const int MaxLogLength = 20;
    private const string Rewritten = "an id that was deleted and written again";

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var worker = await lab.StartSingleAsync();
        await worker.WriteAllAsync(Shard, Points.Line(0, PointCount));
        await RewriteAsync(worker, judge);
        await RestartWithTombstonesAsync(worker, judge);
    }

    private static async Task RewriteAsync(LabWorker worker, Judge judge)
    {
        await worker.DeleteAsync(Shard, "p1");
        await worker.WriteAsync(Shard, Points.At(1));
        judge.Expect(7, await FindsAsync(worker, "p1"), $"{Rewritten} is not found");

        await worker.DeleteAsync(Shard, "p2");
        await worker.WriteAllAsync(Shard, [Points.At(20), Points.At(2)]);
        judge.Expect(7, await FindsAsync(worker, "p2"), $"{Rewritten} in a batch is not found");
    }

    // A restart reads the tombstones from the store, where a second delete may have left a second one.
    private static async Task RestartWithTombstonesAsync(LabWorker worker, Judge judge)
    {
        await worker.DeleteAsync(Shard, "p3");
        await worker.DeleteAsync(Shard, "p3");
        await worker.WriteAsync(Shard, Points.At(3));
        await worker.DeleteAsync(Shard, "p4");
        await worker.PadLogAsync(Shard, MaxLogLength);
        await worker.RestartAsync();

        foreach (var id in new[] { "p1", "p2", "p3" })
        {
            judge.Expect(7, await FindsAsync(worker, id), $"after a restart, {Rewritten} is not found");
        }

        judge.Expect(7, !await FindsAsync(worker, "p4"), "after a restart, a deleted id is found");
        await worker.WriteAsync(Shard, Points.At(4));
        judge.Expect(
            7,
            await FindsAsync(worker, "p4"),
            "an id that was deleted before a restart and written after it is not found");
    }

    private static async Task<bool> FindsAsync(LabWorker worker, string id) =>
        (await worker.SearchAsync(Shard, Points.Origin)).Ids.Contains(id);
}
