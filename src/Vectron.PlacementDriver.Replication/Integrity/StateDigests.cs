using System.Collections.Immutable;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Hashes this node's state once per period of the cluster clock (<see cref="PeriodMs"/>). The state is hashed after
/// the first log entry of each period, so every node hashes it at the same log index. The hashes are computed in the
/// background from the immutable state, one at a time. The only cost while an entry is applied is one comparison, which
/// checks for a new period.
/// </summary>
internal sealed class StateDigests
{
    /// <summary>The length of one hashing period on the cluster clock, in milliseconds.</summary>
    public const long PeriodMs = 20_000;

    private const int MaxHashes = 8;

    private readonly Lock sync = new();
    private ImmutableSortedDictionary<long, StateHash> recentHashes = ImmutableSortedDictionary<long, StateHash>.Empty;
    private Task hashingTask = Task.CompletedTask;

    /// <summary>The most recent hashes, keyed by log index.</summary>
    public ImmutableSortedDictionary<long, StateHash> RecentHashes
    {
        get
        {
            lock (sync)
            {
                return recentHashes;
            }
        }
    }

    /// <summary>Called after each applied entry. Starts hashing if a new period has begun; never blocks.</summary>
    public void OnApplied(PlacementSnapshot before, PlacementSnapshot after)
    {
        var periodBefore = before.ClockUnixMs / PeriodMs;
        var periodAfter = after.ClockUnixMs / PeriodMs;

        // A new cluster has nothing to compare yet, and a process's first hash is expensive enough to delay its start.
        var isNewCluster = before.ClockUnixMs == 0;

        // A single node has no other hash to compare with its own.
        var isAlone = after.Peers.Count == 1;
        if (periodAfter != periodBefore && !isNewCluster && !isAlone)
        {
            _ = HashAsync(after, after.AppliedIndex);
        }
    }

    /// <summary>
    /// Hashes a state in the background, unless the index already has a hash or another state is being hashed. Always
    /// returns the task that was started last.
    /// </summary>
    /// <param name="snapshot">The state after the log entry at <paramref name="index"/>.</param>
    /// <param name="index">The log index under which the hash is stored.</param>
    public Task HashAsync(PlacementSnapshot snapshot, long index)
    {
        lock (sync)
        {
            var needsHash = !recentHashes.ContainsKey(index);
            if (needsHash && hashingTask.IsCompleted)
            {
                hashingTask = DedicatedThread.Run(() => ComputeAndStoreHash(snapshot, index));
            }

            return hashingTask;
        }
    }

    private void ComputeAndStoreHash(PlacementSnapshot snapshot, long index)
    {
        var hash = StateHash.Of(snapshot);
        lock (sync)
        {
            recentHashes = recentHashes.SetItem(index, hash);
            while (recentHashes.Count > MaxHashes)
            {
                var oldestIndex = recentHashes.Keys.First();
                recentHashes = recentHashes.Remove(oldestIndex);
            }
        }
    }
}
