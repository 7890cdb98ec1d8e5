using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 8: a restart forgets the updates of ids that a sealed segment holds. A tombstone matters only for such an id,
/// so the last test of change 7 is here too.
/// </summary>
internal static class SealedSegmentRecipe
{
    private const ulong Shard = 1;

    // Twenty batches fill a segment, and the next write seals it.
    private const int BatchSize = 5000;
    private const int MaxBatches = 22;
    private const int MaxLogLength = 40;

    private const string UpdatedId = "u";

    // The ids of the crowd begin with this id and an underscore, just like the keys of this id's tombstones.
    private const string PrefixId = "a";

    // Each role has its own axis, so that a search along an axis finds only that role.
    private const int CrowdAxis = 1;
    private const int OldAxis = 2;
    private const int UpdatedAxis = 3;
    private const int SpareAxis = 4;
    private const double CrowdSpread = 0.3;
    private const double MaxMatchDistance = 0.1;

    public static async Task RunAsync(WorkerLab lab, Judge judge, RandomPoints random)
    {
        var worker = await lab.StartSingleAsync(ListedShard.Cosine, Recipe.FastIndex);
        await FillSegmentAsync(worker, random);
        await worker.WriteAsync(Shard, Points.Create(UpdatedId, Points.Unit(UpdatedAxis)));
        Judge.Control(await FindsUpdateAsync(worker), "an updated vector is found");
        var deletedId = await DeleteFromCrowdAndRewritePrefixAsync(worker);

        await worker.PadLogAsync(Shard, MaxLogLength);
        await worker.RestartAsync();
        judge.Expect(
            8,
            await FindsUpdateAsync(worker),
            "after a restart, a vector that was updated since its segment was sealed is not found");
        judge.Expect(
            7,
            !(await SearchCrowdAsync(worker)).Contains(deletedId),
            "writing an id removes the tombstones of other ids that begin with it");

        // If the restart has put all ids into the open segment again, this write seals it.
        await worker.WriteAsync(Shard, Points.Create("new", Points.Unit(SpareAxis)));
        judge.Expect(
            8, worker.Home.CountSealedSegments(Shard) == 1, "after a restart, all sealed vectors are indexed again");
    }

    private static async Task FillSegmentAsync(LabWorker worker, RandomPoints random)
    {
        for (var batch = 0; worker.Home.CountSealedSegments(Shard) == 0; batch++)
        {
            Judge.Control(batch < MaxBatches, "a segment is sealed after 100,000 vectors");
            var points = Enumerable.Range(batch * BatchSize, BatchSize).Select(i => i == 0
                ? Points.Create(UpdatedId, Points.Unit(OldAxis))
                : Points.Create($"{PrefixId}_{i}", NextCrowdVector(random)));
            await worker.WriteAllAsync(Shard, points);
        }
    }

    // The crowd spreads only along the axes that have no role.
    private static IEnumerable<float> NextCrowdVector(RandomPoints random) =>
        Points.Unit(CrowdAxis).Select((x, i) => i < SpareAxis ? x : (float)(random.Next() * CrowdSpread));

    // Returns the deleted id, whose tombstone must survive the write.
    private static async Task<string> DeleteFromCrowdAndRewritePrefixAsync(LabWorker worker)
    {
        var nearest = await SearchCrowdAsync(worker);
        Judge.Control(nearest.Count > 0, "a search finds sealed vectors");
        await worker.DeleteAsync(Shard, nearest[0]);
        await worker.DeleteAsync(Shard, PrefixId);
        await worker.WriteAsync(Shard, Points.Create(PrefixId, Points.Unit(SpareAxis)));
        return nearest[0];
    }

    private static async Task<IReadOnlyList<string>> SearchCrowdAsync(LabWorker worker) =>
        (await worker.SearchAsync(Shard, Points.Unit(CrowdAxis), k: 10)).Ids;

    private static async Task<bool> FindsUpdateAsync(LabWorker worker) =>
        (await worker.SearchAsync(Shard, Points.Unit(UpdatedAxis), k: 1)).Scores is [var distance, ..]
        && distance < MaxMatchDistance;
}
