using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>
/// The shards that were deleted while a worker was away. A worker deletes only the folders of shards that it runs, so
/// these stay on its disk if it has restarted. Heartbeats do not show folders, so the record expires by itself.
/// </summary>
/// <param name="Folders">The first <see cref="MaxFolders"/> folders, in the order of their deletion.</param>
/// <param name="UntilUnixMs">When the record expires, by the cluster clock; 0 until the worker has returned.</param>
public sealed record LeftFolders(ImmutableArray<LeftFolder> Folders, long UntilUnixMs)
{
    /// <summary>The most folders that are recorded for one worker.</summary>
    public const int MaxFolders = 1_000;

    /// <summary>How long the record is kept after the worker has returned, in milliseconds.</summary>
    public const long KeptMs = 86_400_000;

    /// <summary>Records the folder of a shard that leaves the lists of hosts that may not be running it.</summary>
    internal static void Record(PlacementDraft draft, Shard shard, IEnumerable<ulong> hostIds)
    {
        if (draft.FeatureLevel < FeatureLevels.PromptDeletion)
        {
            return;
        }

        var isCollectionDeleted =
            draft.FindCollection(shard.Collection) is null || ShardRetirement.IsSuperseded(draft, shard);
        if (!isCollectionDeleted)
        {
            return;
        }

        foreach (var hostId in hostIds.Except(shard.ReleasedBy))
        {
            if (draft.FindWorker(hostId) is not { IsRetired: false } worker)
            {
                continue;
            }

            var folders = worker.LeftFolders?.Folders ?? [];
            if (folders.Length < MaxFolders)
            {
                draft.Put(worker with { LeftFolders = new(folders.Add(new LeftFolder(shard.Id, shard.Collection)), UntilUnixMs: 0) });
            }
        }
    }

    /// <summary>
    /// Returns the record after a heartbeat; null if nothing is left. The worker deletes the shards that it still runs.
    /// </summary>
    internal LeftFolders? AfterHeartbeat(ImmutableArray<ulong> runningShards, long unixMs)
    {
        var running = new SortedSet<ulong>(runningShards);
        var folders = Folders.RemoveAll(folder => running.Contains(folder.ShardId));
        var untilUnixMs = UntilUnixMs == 0 ? unixMs + KeptMs : UntilUnixMs;
        return folders.IsEmpty || unixMs >= untilUnixMs ? null : new LeftFolders(folders, untilUnixMs);
    }
}
