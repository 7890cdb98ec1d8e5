using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>Compares the shards that a worker reports as running with the shards that it should host.</summary>
internal static class RunningReplicas
{
    /// <summary>
    /// Clears a worker's list of stopped shards if the worker was silent for at least the down timeout. The worker then
    /// gets the full timeout to start its shards again. Such a worker was not necessarily marked down: it may have been
    /// in maintenance, or the driver's leader may have been elected only recently.
    /// </summary>
    public static Worker ClearStoppedAfterLongSilence(PlacementDraft draft, Worker worker)
    {
        if (draft.FeatureLevel < Level2.FailingWorkers)
        {
            return worker;
        }

        var silenceMs = draft.ClockUnixMs - worker.LastHeartbeatUnixMs;
        return silenceMs >= draft.Settings.DownAfterMs ? worker with { StoppedShards = [] } : worker;
    }

    /// <summary>
    /// The stopped shards of a worker that registers again. They are remembered across restarts, so that the replicas
    /// of a crash-looping worker are eventually replaced.
    /// </summary>
    public static ImmutableArray<StoppedShard> GetStoppedAfterRestart(PlacementDraft draft, Worker worker)
    {
        if (draft.FeatureLevel < Level2.FailingWorkers)
        {
            return [];
        }

        if (worker.IsDown)
        {
            // A worker that was down gets the full timeout to start its shards again.
            return [];
        }

        return ClearStoppedAfterLongSilence(draft, worker).StoppedShards;
    }

    /// <summary>Counts the shards that the worker should host but did not run at its last heartbeat.</summary>
    public static int CountStoppedShards(Worker worker) => worker.StoppedShards.Length;

    /// <summary>Whether the worker ran all its shards at its last heartbeat.</summary>
    public static bool RunsAllShards(Worker worker) => worker.StoppedShards.IsEmpty;

    /// <summary>Returns the worker with a shard no longer listed as stopped.</summary>
    public static Worker WithoutStoppedShard(Worker worker, ulong shardId) =>
        worker with { StoppedShards = worker.StoppedShards.RemoveAll(stopped => stopped.ShardId == shardId) };

    /// <summary>Finds the shards that the worker should host but does not run.</summary>
    /// <param name="worker">The worker before the heartbeat.</param>
    /// <param name="running">The shards that the worker reports as running, without duplicates.</param>
    /// <param name="unixMs">The time of the heartbeat, by the cluster clock.</param>
    /// <returns>The stopped shards, sorted by shard id; the existing array if nothing changed.</returns>
    public static ImmutableArray<StoppedShard> FindStopped(Worker worker, ImmutableArray<ulong> running, long unixMs)
    {
        var stoppedCount = worker.Shards.Count - CountAssigned(worker, running);
        if (stoppedCount == 0)
        {
            // An existing empty array is kept, because Worker records compare their arrays by reference.
            return worker.StoppedShards.IsEmpty ? worker.StoppedShards : [];
        }

        var runningIds = running.Sort();
        var stopped = ImmutableArray.CreateBuilder<StoppedShard>(Math.Max(0, stoppedCount));
        foreach (var id in worker.ShardIds)
        {
            if (runningIds.AsSpan().BinarySearch(id) < 0)
            {
                var storedSinceUnixMs = worker.GetStoppedSinceUnixMs(id);
                var wasAlreadyStopped = storedSinceUnixMs != 0;
                var sinceUnixMs = wasAlreadyStopped ? storedSinceUnixMs : unixMs;
                stopped.Add(new StoppedShard(id, sinceUnixMs));
            }
        }

        var known = worker.StoppedShards;
        var current = stopped.DrainToImmutable();
        return known.AsSpan().SequenceEqual(current.AsSpan()) ? known : current;
    }

    private static int CountAssigned(Worker worker, ImmutableArray<ulong> shardIds)
    {
        var count = 0;
        foreach (var id in shardIds)
        {
            if (worker.Hosts(id))
            {
                count++;
            }
        }

        return count;
    }
}
