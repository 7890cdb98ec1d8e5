using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 20: a worker counts its vectors while it applies writes, and walks its keys after a restart. Vectron's own
/// helpers for that walk see no keys.
/// </summary>
internal static class CountRecipe
{
    private const int Change = 20;
    private const int Size = 10;

    // This is half a minute for a worker that hurries.
    private const int HeartbeatsForReport = 30;

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var worker = lab.AddWorker();
        var (list, contents) = (new SplitList(worker.Record), new SplitContents(worker));
        list.Found();
        await worker.StartAsync();
        await worker.WaitUntilReadyAsync();
        list.EndBootstrap();

        // An update, an id that is twice in one batch, and the delete of an unknown id change no count.
        await worker.WriteAllAsync(SplitList.OriginId, Enumerable.Range(0, Size).Select(contents.Put));
        await worker.WriteAllAsync(SplitList.OriginId, [contents.Put(0), contents.Put(Size), contents.Put(Size)]);
        await worker.DeleteAsync(SplitList.OriginId, contents.Delete(1));
        await worker.DeleteAsync(SplitList.OriginId, contents.Delete(Size + 1));
        await ExpectCountAsync("after updates and deletes");
        if (judge.HasFailed(Change))
        {
            return;
        }

        // A clean stop would do, but a kill also leaves entries to replay, which must not count twice.
        await worker.KillAsync();
        await worker.StartAsync();
        await worker.WaitUntilReadyAsync();
        await ExpectCountAsync("after a restart");

        async Task ExpectCountAsync(string phase)
        {
            var heartbeat = await worker.FindHeartbeatAsync(
                HeartbeatsForReport, each => contents.AreCounted(each, [list.Origin]));
            judge.Expect(Change, heartbeat is not null, $"{phase}, shard_metrics lacks the true number of vectors");
        }
    }
}
