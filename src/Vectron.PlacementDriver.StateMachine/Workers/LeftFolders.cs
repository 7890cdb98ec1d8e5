using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// The data folders that deleted shards may have left on a worker's disk, so that a health check can report them. A
/// folder stays if its shard was deleted while the worker was stopped, because a worker deletes only shards that it
/// runs. Heartbeats do not show whether a folder still exists, so this record expires after a fixed time.
/// </summary>
/// <param name="Folders">The first <see cref="MaxFolders"/> folders, in the order of their deletion.</param>
/// <param name="UntilUnixMs">When the record expires, by the cluster clock; 0 until the worker has returned.</param>
public sealed record LeftFolders(ImmutableArray<LeftFolder> Folders, long UntilUnixMs)
{
    /// <summary>The most folders that are recorded for one worker.</summary>
    public const int MaxFolders = 1_000;

    /// <summary>How long the record is kept after the worker has returned, in milliseconds.</summary>
    public const long KeptMs = 86_400_000;

    /// <summary>
    /// Call this when a retiring shard leaves the lists of the given hosts. If its collection was deleted, the folder
    /// is recorded for each host that has not released the shard.
    /// </summary>
    internal static void Record(PlacementDraft draft, Shard shard, IEnumerable<ulong> hostIds)
    {
        if (draft.FeatureLevel < Level5.PromptDeletion)
        {
            return;
        }

        // A shard is superseded if its collection was deleted and a new collection has taken the name.
        var isCollectionDeleted =
            draft.FindCollection(shard.Collection) is null || ShardRetirement.IsSuperseded(draft, shard);
        if (!isCollectionDeleted)
        {
            return;
        }

        foreach (var hostId in hostIds.Except(shard.ReleasedBy))
        {
            var worker = draft.FindWorker(hostId);
            if (worker is null || worker.IsRetired)
            {
                continue;
            }

            var folders = worker.LeftFolders?.Folders ?? [];
            if (folders.Length < MaxFolders)
            {
                var folder = new LeftFolder(shard.Id, shard.Collection);
                var leftFolders = new LeftFolders(folders.Add(folder), UntilUnixMs: 0);
                draft.Put(worker with { LeftFolders = leftFolders });
            }
        }
    }

    /// <summary>
    /// Returns the record after a heartbeat; null if the record has expired or has no folders left. Shards that the
    /// worker still runs are dropped from the record, because the worker will delete their folders itself.
    /// </summary>
    internal LeftFolders? AfterHeartbeat(ImmutableArray<ulong> runningShards, long unixMs)
    {
        var running = new SortedSet<ulong>(runningShards);
        var folders = Folders.RemoveAll(folder => running.Contains(folder.ShardId));
        if (folders.IsEmpty)
        {
            return null;
        }

        var hasJustReturned = UntilUnixMs == 0;
        var untilUnixMs = hasJustReturned ? unixMs + KeptMs : UntilUnixMs;
        var hasExpired = unixMs >= untilUnixMs;
        return hasExpired ? null : new LeftFolders(folders, untilUnixMs);
    }
}
