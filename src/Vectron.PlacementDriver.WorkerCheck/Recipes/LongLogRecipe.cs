using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 9: a short log is compacted at every snapshot, so a member that is behind needs a snapshot.
/// </summary>
internal static class LongLogRecipe
{
    private const ulong Shard = 1;

    // A log of 10,000 entries just holds these writes.
    private const int Writes = 9900;
    private const int Writers = 64;
    private const ulong LateSnapshotIndex = 9000;

    public static async Task RunAsync(WorkerLab lab, Judge judge, RandomPoints random)
    {
        var leader = lab.AddWorker(Recipe.FastIndex);
        var joiner = lab.AddWorker(Recipe.FastIndex);
        var points = random.Scatter(Points.Ids("v", Writes));
        await leader.Host(Shard, ListedShard.Cosine).StartAsync();
        await joiner.PrepareToJoin(Shard, leader).StartAsync();
        await leader.WaitUntilReadyAsync();

        // The log counts writes and not vectors, so each point gets a call of its own.
        await Parallel.ForEachAsync(
            points.Reverse(),
            new ParallelOptions { MaxDegreeOfParallelism = Writers },
            async (point, _) => await leader.WriteAsync(Shard, point));
        await leader.WaitForSnapshotAsync(Shard, LateSnapshotIndex);

        await leader.AddMemberAsync(joiner, Shard);
        judge.Expect(9, !leader.HasSentSnapshot(), $"a new member needs a snapshot after {Writes:N0} writes");
    }
}
