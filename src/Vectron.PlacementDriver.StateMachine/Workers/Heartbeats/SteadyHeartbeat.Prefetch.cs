using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

// Most of a heartbeat's time goes into cache misses, and the rules would wait for them one after another. In a short
// loop, the processor waits for many at once. These loops decide nothing: they only load what the rules will read, and
// return a meaningless sum so that the compiler keeps the loads.
public static partial class SteadyHeartbeat
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static long PrefetchShards(Shard[] shards)
    {
        long sum = 0;
        foreach (var shard in shards)
        {
            sum += shard.Replicas.Length + shard.LeaderViews.Length + ToBit(shard.Epoch > 0)
                + ToBit(shard.Outsiders.HasValue) + ToBit(shard.CopyRecords.HasValue);
        }

        return sum;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static long PrefetchMembers(PlacementSnapshot state, Shard[] shards)
    {
        long sum = 0;
        foreach (var shard in shards)
        {
            foreach (var id in shard.Replicas)
            {
                if (state.FindWorker(id) is { } worker)
                {
                    sum += worker.StoppedShardCount + ToBit(worker.Healthy) + ToBit(worker.IsDown)
                        + ToBit(worker.HasHungReplicas) + ToBit(worker.Suspected.HasValue)
                        + ToBit(worker.Lags.HasValue);
                }
            }
        }

        return sum;
    }

    private static int ToBit(bool value) => value ? 1 : 0;
}
