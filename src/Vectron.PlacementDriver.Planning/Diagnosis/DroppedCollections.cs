using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>
/// Recognizes a restored collection that was probably deleted or split after the backup. Its workers have dropped the
/// shards, and cannot start them again, not even after a restart.
/// </summary>
internal static class DroppedCollections
{
    /// <summary>Says which of the shards' collections the running workers lack; null if there is none.</summary>
    /// <returns>The sentence, and whether it explains all of the shards.</returns>
    public static (string Text, bool ExplainsAll)? Describe(PlacementSnapshot state, IEnumerable<ulong> shardIds)
    {
        if (FindLastRestore(state) is not { } restore)
        {
            return null;
        }

        string[] names = [.. shardIds.Select(id => state.Shards[id].Collection).Distinct()];
        if (state.Freeze is { } freeze
            && names.Intersect(ReplacedCollections.Find(state, state.Shards.Values, freeze)).ToArray() is [_, ..] split)
        {
            return (DescribeSplit(split), split.Length == names.Length);
        }

        string[] dropped =
            [.. names.Where(name => state.FindCollection(name) is { } each && IsDropped(state, each, restore))];
        if (dropped.Length == 0)
        {
            return null;
        }

        var text = $"running workers lack the shards of {Name(dropped)}. A restore cannot bring "
            + "back a collection that was deleted after the backup, because workers cannot start a shard that they "
            + "have dropped: see docs/reference/disasters.md#a-deleted-collection";
        return (text, dropped.Length == names.Length);
    }

    private static string DescribeSplit(string[] names) =>
        $"the workers seem to have split {Name(names)} after the backup, so only shards that this state lacks have "
        + "the vectors. Do not force the freeze to end. Restore a newer backup from the nodes' backup folders";

    private static string Name(string[] names) => QuotedText.Whole(names[0])
        + (names.Length == 1 ? "" : $" and {Plural.Of(names.Length - 1, "other collection")}");

    private static Restore? FindLastRestore(PlacementSnapshot state)
    {
        var thawUnixMs = long.MaxValue;
        foreach (var entry in state.History.Entries.Reverse())
        {
            if (entry.Text.Code is MessageCode.ClusterThawed or MessageCode.ClusterThawedByForce)
            {
                thawUnixMs = entry.UnixMs;
            }
            else if (entry.Text.Code == MessageCode.ClusterRestored)
            {
                return new Restore(entry.UnixMs, thawUnixMs);
            }
        }

        return null;
    }

    private static bool IsDropped(PlacementSnapshot state, Collection collection, Restore restore)
    {
        var replicas = collection.Routes.ShardIds.Select(id => state.Shards[id])
            .SelectMany(shard => shard.Replicas.Select(workerId => state.GetReplica(shard, workerId)));
        var hasMissingReplica = false;
        foreach (var replica in replicas)
        {
            // What a backup says about a worker may be outdated.
            if (replica.Worker is not { IsServing: true } worker || worker.LastHeartbeatUnixMs < restore.UnixMs)
            {
                return false;
            }

            var runningCount = worker.Shards.Count - worker.StoppedShardCount;
            var stoppedSinceUnixMs = replica.StoppedSinceUnixMs;
            var hasNeverRun = stoppedSinceUnixMs >= restore.UnixMs && stoppedSinceUnixMs <= restore.ThawUnixMs;
            var mayAwaitItsList = worker.RegisteredUnixMs > restore.UnixMs && runningCount == 0;

            // A worker cannot stop its last shard, so it keeps running one of a deleted collection.
            var isLastShard = stoppedSinceUnixMs == 0 && runningCount == 1;
            if (mayAwaitItsList || !(hasNeverRun || isLastShard))
            {
                return false;
            }

            hasMissingReplica |= hasNeverRun;
        }

        return hasMissingReplica;
    }

    // The thaw is the end of the restore's freeze, or long.MaxValue while that lasts.
    private readonly record struct Restore(long UnixMs, long ThawUnixMs);
}
