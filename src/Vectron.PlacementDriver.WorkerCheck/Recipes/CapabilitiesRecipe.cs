using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>Changes 5 and 12: what a worker announces while its disk goes from empty to used.</summary>
internal static class CapabilitiesRecipe
{
    public const string FullSnapshots = "full_snapshots";
    private const string HasData = "has_data";

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var worker = lab.AddWorker();
        bool Announces(string capability) => worker.Record.Capabilities!.Contains(capability);

        await worker.StartAsync();
        judge.Expect(5, Announces(FullSnapshots), "full_snapshots is not announced");
        judge.Expect(12, !Announces(HasData), "has_data is announced for an empty disk");

        // The first start has left node-1/, which is no data. The worker registers before it gets its first shard.
        await worker.KillAsync();
        await worker.Host(1).StartAsync();
        await worker.WaitUntilReadyAsync();
        judge.Expect(12, !Announces(HasData), "has_data is announced for a disk that never had a shard");

        // The shared store still counts when the shard's own folder has gone.
        await worker.KillAsync();
        worker.Home.Remove("shard-1");
        worker.Record.ClearList();
        await worker.StartAsync();
        judge.Expect(12, Announces(HasData), "has_data is not announced for a used disk");

        await worker.KillAsync();
        await worker.StartAsync(extraVariables: ("VECTRON_SEARCH_ONLY", "1"));
        judge.Expect(12, !Announces(HasData), "a search-only worker announces has_data");
    }
}
