using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>Tells, below feature level 5, how far a replica has got in its group's log.</summary>
internal static class Level4Progress
{
    /// <summary>The log index of a replica's last write; 0 if it has applied no write, and null if unknown.</summary>
    public static ulong? FindLastWriteIndex(IPlacementState state, Worker worker, Shard shard)
    {
        var replica = state.GetReplica(shard, worker);
        var reportedIndex = replica.AppliedIndex;
        var hasReportedIndex = reportedIndex > 0;
        if (hasReportedIndex)
        {
            return reportedIndex;
        }

        // A worker reports an index only after a write, and a basic worker never does. So a missing index means
        // "no write" only if the worker has run the shard ever since its creation.
        var wouldHaveReportedWrites = !worker.IsBasic && replica.IsInitialMember && HasWorkerRunSinceCreation(replica);
        return wouldHaveReportedWrites ? 0 : null;
    }

    /// <summary>
    /// Whether the worker has run without a restart since before the shard existed. After a restore or import, which
    /// the raised shard epoch reveals, this is unknown and the result is false.
    /// </summary>
    /// <remarks>
    /// Unlike <see cref="Replica.HasWorkerRunSinceCreation"/>, it is false for a start in the same millisecond.
    /// </remarks>
    public static bool HasWorkerRunSinceCreation(in Replica replica)
    {
        if (replica.Shard.WasRestoredOrImported || replica.Worker is null)
        {
            return false;
        }

        // A worker registers each time it starts.
        var collection = replica.State.FindCollection(replica.Shard.Collection);
        return collection is not null && replica.Worker.RegisteredUnixMs < collection.CreatedUnixMs;
    }
}
