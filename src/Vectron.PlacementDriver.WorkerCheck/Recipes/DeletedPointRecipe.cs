using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>Change 6: the graph still leads to a deleted point, so a search crashes or ends too early.</summary>
internal static class DeletedPointRecipe
{
    private const ulong DeleteShard = 1;
    private const ulong UpdateShard = 2;
    private const int DeleteShardSize = 16;
    private const int UpdateShardSize = 3;
    private const int Updates = 300;

    public static async Task RunAsync(WorkerLab lab, Judge judge, RandomPoints random)
    {
        var worker = lab.AddWorker().Host(DeleteShard).Host(UpdateShard);
        await worker.StartAsync();
        await worker.WaitUntilReadyAsync();
        await worker.WriteAllAsync(DeleteShard, Points.Line(0, DeleteShardSize));
        await worker.WriteAllAsync(UpdateShard, Points.Line(0, UpdateShardSize));

        judge.BlameCrashesOn(6);
        await DeleteOnePointAsync(worker, judge);
        await UpdateAllPointsAsync(worker, judge, random);
    }

    private static async Task DeleteOnePointAsync(LabWorker worker, Judge judge)
    {
        await worker.DeleteAsync(DeleteShard, "p5");
        var hits = await worker.SearchAsync(DeleteShard, Points.Origin);
        judge.Expect(6, hits.Ids.Count == DeleteShardSize - 1, "a search after a delete misses vectors");
    }

    // An update deletes the old point. Among so few points, that is often the graph's entry point.
    private static async Task UpdateAllPointsAsync(LabWorker worker, Judge judge, RandomPoints random)
    {
        for (var i = 0; i < Updates; i++)
        {
            var x = i % UpdateShardSize;
            await worker.WriteAsync(UpdateShard, Points.Create($"p{x}", Points.OnAxis(x + (random.Next() / 2))));
            var hits = await worker.SearchAsync(UpdateShard, Points.Origin);
            judge.Expect(6, hits.Ids.Count == UpdateShardSize, "a search after updates misses vectors");
        }
    }
}
