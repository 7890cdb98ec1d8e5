using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Collections;

/// <summary>Finds the retiring shards that some worker has dropped, from the changes that one log entry made.</summary>
internal static class DroppedShards
{
    public static IEnumerable<Shard> Find(StateChanges changes)
    {
        foreach (var (oldShard, newShard) in changes.Shards)
        {
            if (oldShard is { Retiring: true } && HasNewRelease(oldShard, newShard))
            {
                yield return oldShard;
            }
        }

        // LastShard is a deleted shard that the worker still runs, because workers ignore an empty assignment list.
        foreach (var (oldWorker, newWorker) in changes.Workers)
        {
            if (oldWorker is { LastShard: not null } && newWorker is { LastShard: null })
            {
                yield return oldWorker.LastShard;
            }
        }
    }

    // A retiring shard that has left the state counts as released too.
    private static bool HasNewRelease(Shard oldShard, Shard? newShard) =>
        newShard is null || newShard.ReleasedBy != oldShard.ReleasedBy;
}
