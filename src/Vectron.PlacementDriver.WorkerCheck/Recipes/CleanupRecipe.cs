using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 10: the index's cleanup crashes the worker, but only after half an hour. So this recipe looks for its timer
/// among the worker's goroutines.
/// </summary>
internal static class CleanupRecipe
{
    // Every worker with a shard has this goroutine.
    private const string StoreGoroutine = "backgroundSyncLoop";
    private const string CleanupGoroutine = "StartCleanup";

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var worker = await lab.StartSingleAsync();
        await worker.DumpGoroutinesAsync();
        Judge.Control(worker.Home.LogContains(StoreGoroutine), "the worker dumps its goroutines");
        judge.Expect(10, !worker.Home.LogContains(CleanupGoroutine), "the index's cleanup runs");
    }
}
