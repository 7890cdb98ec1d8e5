using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 15: points that are written in a row link only to their 16 predecessors, so a long run of deletes splits the
/// graph unless it is rebuilt.
/// </summary>
internal static class SplitGraphRecipe
{
    private const ulong Shard = 1;
    private const int LineLength = 60;
    private const int FirstGapStart = 10;
    private const int FirstGapLength = 40;
    private const int SecondLineStart = 100;
    private const int SecondGapLength = 42;
    private const int LeftAfterFirstGap = LineLength - FirstGapLength;
    private const int LeftAfterSecondGap = LeftAfterFirstGap + LineLength - SecondGapLength;

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var worker = await lab.StartSingleAsync();
        await worker.WriteAllAsync(Shard, Points.Line(0, LineLength));
        Judge.Control(await CountFoundAsync(worker) == LineLength, $"a search finds {LineLength} vectors");

        await DeleteAsync(worker, FirstGapStart, FirstGapLength);
        var found = await CountFoundAsync(worker);
        judge.Expect(
            15,
            found == LeftAfterFirstGap,
            $"after many deletes, a search finds {found} of {LeftAfterFirstGap} vectors");

        // One rebuild is not enough: the worker must go on comparing its deletes with the live ids.
        await worker.WriteAllAsync(Shard, Points.Line(SecondLineStart, LineLength));
        await DeleteAsync(worker, SecondLineStart, SecondGapLength);
        found = await CountFoundAsync(worker);
        judge.Expect(
            15,
            found == LeftAfterSecondGap,
            $"after a second round of deletes, a search finds {found} of {LeftAfterSecondGap} vectors");
    }

    private static async Task DeleteAsync(LabWorker worker, int from, int count)
    {
        foreach (var point in Points.Line(from, count))
        {
            await worker.DeleteAsync(Shard, point.Id);
        }
    }

    private static async Task<int> CountFoundAsync(LabWorker worker) =>
        (await worker.SearchAsync(Shard, Points.Origin)).Ids.Count;
}
