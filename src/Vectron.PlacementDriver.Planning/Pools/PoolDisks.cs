using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Pools;

/// <summary>The disks of a pool's workers that are neither down nor draining. All figures are bytes of disk.</summary>
/// <param name="UsedBytes">What is in use, also by other files.</param>
/// <param name="LimitBytes">What may be used before the high-water mark.</param>
/// <param name="FreeBytes">What more fits below that mark.</param>
/// <param name="FullestWorkerId">The worker whose replicas take the most; 0 if none has any.</param>
/// <param name="FreeBytesAfterLoss">
/// What more fits once the others hold those replicas, and any that are missing now; null if they cannot.
/// </param>
public sealed record PoolDisks(
    long UsedBytes, long LimitBytes, long FreeBytes, ulong FullestWorkerId, long? FreeBytesAfterLoss)
{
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
        Shard[] shards = [.. pool.ShardIds.Select(id => context.State.FindShard(id)!)];
        var fullestId = FindFullestId(context.State, workers, shards);
        var freeAfterLoss = PlaceMissingReplicas(context, shards, workers, [.. free], lostId: fullestId);
        return new PoolDisks(Sum(used), limit, Sum(free), fullestId, freeAfterLoss);
    }

    // A usage of 0 usually means that none was sent, but it is true of an empty disk.
    private static bool MeasuresDisk(Worker worker) => worker.Resources.DiskBytes > 0
        && (MeasuredLoad.HasDisk(worker.Load.CpuMilliPercent, worker.Load.DiskMilliPercent)
            || worker is { Shards.IsEmpty: true, State: WorkerState.Ready, Load.DiskMilliPercent: 0 });

    private static long GetBytes(Worker worker, int milliPercent) =>
        DiskEstimator.GetBytes(worker, Math.Max(milliPercent, 0));

    private static long Sum(IEnumerable<long> bytes) =>
        bytes.Aggregate(0L, (sum, each) => sum + Math.Min(each, long.MaxValue - sum));

    // Replicas of other pools' collections do not count, because they are repaired there.
    private static ulong FindFullestId(IPlacementState state, Worker[] workers, Shard[] shards)
    {
        var index = new WorkerIndex(workers);
        var held = new (Int128 Bytes, int Replicas)[workers.Length];
        foreach (var shard in shards)
        {
            var bytes = ReplicaSize.GetReportedBytes(state, shard);
            foreach (var position in shard.Replicas.Select(index.IndexOf).Where(position => position >= 0))
            {
                held[position] = (held[position].Bytes + bytes, held[position].Replicas + 1);
            }
        }

        var fullest = Array.IndexOf(held, held.Max());
        return held[fullest].Replicas > 0 ? workers[fullest].Id : 0;
    }

    // Gives each replica that the pool would lack, the largest first, to the emptiest worker that may take it.
    private static long? PlaceMissingReplicas(
        PlacementContext context, Shard[] shards, Worker[] workers, long[] free, ulong lostId)
    {
        int[] others = [.. Enumerable.Range(0, workers.Length).Where(position => workers[position].Id != lostId)];
        var otherIds = new WorkerIndex([.. others.Select(position => workers[position])]);
        var missing = shards
            .Select(shard => (Shard: shard, Count: shard.ReplicationFactor - shard.Replicas.Count(otherIds.Contains)))
            .Where(each => each.Count > 0)
            .Select(each => (each.Shard, each.Count, Bytes: context.InFlight.Disks.GetPlausibleBytes(each.Shard)));
        foreach (var (shard, count, bytes) in missing.OrderByDescending(each => each.Bytes))
        {
            var targets = others
                .Where(position => free[position] > bytes && MayJoin(context, shard, workers[position]))
                .OrderByDescending(position => free[position])
                .Take(count)
                .ToArray();
            if (targets.Length < count)
            {
                return null;
            }

            Array.ForEach(targets, position => free[position] -= bytes);
        }

        return Sum(others.Select(position => free[position]));
    }

    private static bool MayJoin(PlacementContext context, Shard shard, Worker worker) =>
        !shard.Replicas.Contains(worker.Id)
        && context.GetRules(shard).Allows(worker)
        && (shard.IsHost(worker.Id) || !PoolGuard.LacksCapability(context.State, shard, worker));
}
