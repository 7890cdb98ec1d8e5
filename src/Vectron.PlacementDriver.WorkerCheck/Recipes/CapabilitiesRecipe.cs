using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>Changes 5 and 12: what a worker announces while its disk goes from empty to used, and back.</summary>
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
        var incarnation = worker.Record.DataIncarnation;
        judge.Expect(12, incarnation.Length > 0, "no data_incarnation is sent");

        // The first start has left node-1/, which is no data. The worker registers before it gets its first shard.
        await worker.KillAsync();
        await worker.Host(1).StartAsync();
        await worker.WaitUntilReadyAsync();
        judge.Expect(12, !Announces(HasData), "has_data is announced for a disk that never had a shard");
        judge.Expect(12, worker.Record.DataIncarnation == incarnation, "a restart changes the data_incarnation");

        // The shared store still counts when the shard's own folder has gone.
        await worker.KillAsync();
        worker.Home.Remove("shard-1");
        worker.Record.ClearList();
        await worker.StartAsync();
        judge.Expect(12, Announces(HasData), "has_data is not announced for a used disk");

        await worker.KillAsync();
        await worker.StartAsync(extraVariables: ("VECTRON_SEARCH_ONLY", "1"));
        judge.Expect(12, !Announces(HasData), "a search-only worker announces has_data");
        judge.Expect(12, worker.Record.DataIncarnation.Length == 0, "a search-only worker sends a data_incarnation");

        await CheckPlaceOfIncarnationAsync(worker, incarnation, judge);
    }

    private static async Task CheckPlaceOfIncarnationAsync(LabWorker worker, string incarnation, Judge judge)
    {
        // An operator may replace the store, and another -node-id has another folder. The disk stays the same.
        await worker.KillAsync();
        worker.Home.Remove("shared-pebble", "node-1");
        await worker.StartAsync();
        var isKept = worker.Record.DataIncarnation == incarnation;
        judge.Expect(12, isKept, "the data_incarnation is kept in shared-pebble/ or node-N/");

        await worker.KillAsync();
        worker.Home.RemoveAll();
        await worker.StartAsync();
        var isNew = worker.Record.DataIncarnation.Length > 0 && worker.Record.DataIncarnation != incarnation;
        judge.Expect(12, isNew, "an empty disk gets no new data_incarnation");
    }
}
