using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 14: a query of the wrong length or with a negative K crashes a worker, and a huge K fills it.
/// </summary>
internal static class BadQueriesRecipe
{
    private const ulong Shard = 1;
    private const int PointCount = 16;
    private const int UsualK = 10;
    private const int HugeK = 1_000_000;
    private const int MaxGrowthMegabytes = 100;

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var worker = await lab.StartSingleAsync();
        await worker.WriteAllAsync(Shard, Points.Line(0, PointCount));
        var hits = await worker.SearchAsync(Shard, Points.Origin);
        Judge.Control(hits.Ids.Count == PointCount, $"a search finds {PointCount} vectors");

        judge.BlameCrashesOn(14);
        await SendShortQueryAsync(worker, judge);
        await SendHugeKAsync(worker, judge);
        await SendFatalQueriesAsync(worker);
    }

    private static async Task SendShortQueryAsync(LabWorker worker, Judge judge)
    {
        var tooShort = Points.OnAxis(0, ListedShard.Dimension - 1);
        var hits = await worker.TrySearchAsync(Shard, tooShort, UsualK, linearizable: true);
        judge.Expect(14, hits is null or { Ids.Count: 0 }, "a query that is too short gets results");
    }

    private static async Task SendHugeKAsync(LabWorker worker, Judge judge)
    {
        var before = await worker.ReadPeakMegabytesAsync();
        await worker.TrySearchAsync(Shard, Points.Origin, HugeK, linearizable: true);
        var growth = await worker.ReadPeakMegabytesAsync() - before;
        judge.Expect(14, growth < MaxGrowthMegabytes, $"a search for a million results took {growth:F0} MB");
    }

    // Any answer will do, if the worker still serves afterwards.
    private static async Task SendFatalQueriesAsync(LabWorker worker)
    {
        var tooLong = Points.OnAxis(0, ListedShard.Dimension + 1);
        foreach (var linearizable in new[] { true, false })
        {
            await worker.TrySearchAsync(Shard, tooLong, UsualK, linearizable);
            await worker.TrySearchAsync(Shard, Points.Origin, k: -1, linearizable);
        }

        await worker.WaitUntilReadyAsync();
    }
}
