using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>Brings the records that a heartbeat's rules read into the processor's cache. It changes nothing.</summary>
/// <remarks>
/// These records were last read seconds ago. A rule does much work for each shard, so it would wait for one record
/// after the other. Short, separate loops let the processor fetch many at once.
/// </remarks>
internal static class ShardPrefetch
{
    /// <summary>Reads a worker's shards and their other workers.</summary>
    /// <returns>A meaningless sum, which keeps the compiler from dropping the reads.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static int Run(PlacementDraft draft, ulong workerId)
    {
        var ids = draft.FindWorker(workerId)?.ShardIds ?? [];
        var shards = new Shard?[ids.Length];
        for (var i = 0; i < ids.Length; i++)
        {
            shards[i] = draft.FindShard(ids[i]);
        }

        var sum = 0;
        foreach (var shard in shards)
        {
            sum += shard is null ? 0 : (int)shard.Epoch + (shard.Retiring ? 1 : 0);
        }

        foreach (var shard in shards)
        {
            sum += shard is null ? 0 : shard.Replicas.Length + shard.LeaderViews.Length;
        }

        foreach (var shard in shards)
        {
            foreach (var id in shard?.Replicas ?? [])
            {
                sum += draft.FindWorker(id) is { HasFullSnapshots: true } ? 1 : 0;
            }
        }

        return sum;
    }
}
