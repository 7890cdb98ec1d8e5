using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Pools;

/// <summary>The disks of a pool's workers that are neither down nor draining. All figures are bytes of disk.</summary>
/// <param name="UsedBytes">What is in use, also by other files.</param>
/// <param name="LimitBytes">What may be used before the high-water mark.</param>
/// <param name="FreeBytes">What more fits below that mark.</param>
/// <param name="FullestWorkerId">The worker whose replicas take the most; 0 if none has any.</param>
/// <param name="FreeBytesAfterLoss">What more fits once the others hold those replicas; null if they cannot.</param>
public sealed record PoolDisks(
    long UsedBytes, long LimitBytes, long FreeBytes, ulong FullestWorkerId, long? FreeBytesAfterLoss)
{
    private const int WholeDiskMilliPercent = 100_000;

    /// <summary>Returns null for a pool without workers, and if a disk is unknown.</summary>
    internal static PoolDisks? Of(PlacementContext context, Pool pool)
    {
        Worker[] workers = [.. pool.Workers.Where(worker => worker.IsStayingHost)];
        if (workers.Length == 0 || !Array.TrueForAll(workers, MeasuresDisk))
        {
            return null;
        }

        var mark = context.State.Settings.DiskHighWaterMilliPercent;
        var used = Array.ConvertAll(workers, worker => GetBytes(worker, worker.Load.DiskMilliPercent));
        var free = Array.ConvertAll(workers, worker => GetBytes(worker, mark - worker.Load.DiskMilliPercent));
        var limit = Sum(workers.Select(worker => GetBytes(worker, mark)));
        var fullest = workers.Where(worker => !worker.Shards.IsEmpty).MaxBy(worker => GetReplicaBytes(context, worker));
        var freeAfterLoss = fullest is null ? Sum(free) : PlaceReplicasOf(context, fullest, workers, [.. free]);
        return new PoolDisks(Sum(used), limit, Sum(free), fullest?.Id ?? 0, freeAfterLoss);
    }

    // A usage of 0 usually means that none was sent, but it is true of an empty disk.
    private static bool MeasuresDisk(Worker worker) => worker.Resources.DiskBytes > 0
        && (MeasuredLoad.HasDisk(worker.Load.CpuMilliPercent, worker.Load.DiskMilliPercent)
            || worker is { Shards.IsEmpty: true, State: WorkerState.Ready, Load.DiskMilliPercent: 0 });

    private static long GetBytes(Worker worker, int milliPercent) =>
        (long)((Int128)worker.Resources.DiskBytes * Math.Clamp(milliPercent, 0, WholeDiskMilliPercent)
            / WholeDiskMilliPercent);

    private static long Sum(IEnumerable<long> bytes) =>
        bytes.Aggregate(0L, (sum, each) => sum + Math.Min(each, long.MaxValue - sum));

    private static long GetReplicaBytes(PlacementContext context, Worker worker) =>
        Sum(ListReplicas(context, worker).Select(replica => replica.Bytes));

    private static IEnumerable<(Shard Shard, long Bytes)> ListReplicas(PlacementContext context, Worker worker) =>
        worker.ShardIds.Select(id => context.State.FindShard(id)!)
            .Where(shard => !shard.Retiring)
            .Select(shard => (shard, context.InFlight.Disks.GetPlausibleBytes(shard)));

    // Gives each replica, the largest first, to the emptiest worker that may take it.
    private static long? PlaceReplicasOf(PlacementContext context, Worker lost, Worker[] workers, long[] free)
    {
        var lostIndex = Array.IndexOf(workers, lost);
        free[lostIndex] = 0;
        foreach (var (shard, bytes) in ListReplicas(context, lost).OrderByDescending(replica => replica.Bytes))
        {
            // A replica of another pool's collection would be repaired there.
            var rules = context.GetRules(shard);
            if (rules.Pool != lost.Pool)
            {
                continue;
            }

            var target = Enumerable.Range(0, workers.Length)
                .Where(index => rules.Allows(workers[index]) && MayJoin(context.State, shard, workers[index]))
                .DefaultIfEmpty(lostIndex)
                .MaxBy(index => free[index]);
            if (free[target] <= bytes)
            {
                return null;
            }

            free[target] -= bytes;
        }

        return Sum(free);
    }

    private static bool MayJoin(IPlacementState state, Shard shard, Worker worker) =>
        !shard.IsHost(worker.Id) && !ReturnRule.IsBarred(state, shard, worker);
}
