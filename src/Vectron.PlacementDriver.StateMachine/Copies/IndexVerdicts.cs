using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Decides what a scrub changes in the record of a replica's search index.</summary>
internal static class IndexVerdicts
{
    /// <summary>Returns the shard with the scrub's verdict on one index; the same shard if nothing changes.</summary>
    public static Shard Apply(Shard shard, ulong workerId, ScrubbedShard scrubbed)
    {
        var storedId = shard.FindMissedId(workerId);
        var isSettled = storedId is not null && scrubbed.Settles(new MissedVector(workerId, storedId));
        if (storedId is not null && !isSettled)
        {
            // Only a search for that vector can end the finding, however good the index looks in a new sample.
            return shard;
        }

        if (scrubbed.FindMissedId(workerId) is { } missedId)
        {
            return shard.WithMissedVector(new MissedVector(workerId, missedId));
        }

        var isPoor = scrubbed.PoorIndexWorkerIds.Contains(workerId);
        if (isSettled)
        {
            return shard.WithPoorIndex(workerId, isPoor);
        }

        // A checked index that is not listed as poor counts as good, even if it was poor before.
        var wasPoor = shard.GetPoorIndexWorkerIds().Contains(workerId);
        var hasChanged = scrubbed.CheckedWorkerIds.Contains(workerId) && isPoor != wasPoor;
        return hasChanged ? shard.WithPoorIndex(workerId, isPoor) : shard;
    }
}
