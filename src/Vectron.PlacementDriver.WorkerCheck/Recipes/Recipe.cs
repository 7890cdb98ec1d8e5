using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>The steps that provoke the symptoms of some changes.</summary>
/// <remarks>
/// The calls, numbers, order and variables of each recipe were chosen from the worker's source. Change none of them
/// without a trial on real builds: see DESIGN.md.
/// </remarks>
/// <param name="Changes">The numbers of the changes that it judges.</param>
/// <param name="RunAsync">Runs the steps in a new lab.</param>
internal sealed record Recipe(IReadOnlyList<int> Changes, Func<WorkerLab, Judge, Task> RunAsync)
{
    /// <summary>Makes inserts cheap, by linking each point to one neighbour. Only cosine shards use it.</summary>
    public static readonly (string, string) FastIndex = ("VECTRON_HNSW_NEIGHBOR_CAP", "1");

    /// <summary>Returns all recipes, in the order in which they run. They draw from one random sequence.</summary>
    public static IReadOnlyList<Recipe> CreateAll()
    {
        var random = new RandomPoints();
        return
        [
            new([5, 12], CapabilitiesRecipe.RunAsync),
            new([14], BadQueriesRecipe.RunAsync),
            new([6], (lab, judge) => DeletedPointRecipe.RunAsync(lab, judge, random)),
            new([15], SplitGraphRecipe.RunAsync),
            new([7], TombstonesRecipe.RunAsync),
            new([3, 13], KilledWorkerRecipe.RunAsync),
            new([1, 2, 4], (lab, judge) => SnapshotRecipe.RunAsync(lab, judge, random)),
            new([9], (lab, judge) => LongLogRecipe.RunAsync(lab, judge, random)),
            new([8, 7], (lab, judge) => SealedSegmentRecipe.RunAsync(lab, judge, random)),
            new([10], CleanupRecipe.RunAsync),
            new([11], ThresholdsRecipe.RunAsync),
            new([16], RejoinRecipe.RunAsync),
            new([18], LearnerRecipe.RunAsync),
            new([20], CountRecipe.RunAsync),
            new([21], SplitRecipe.RunAsync),
        ];
    }
}
