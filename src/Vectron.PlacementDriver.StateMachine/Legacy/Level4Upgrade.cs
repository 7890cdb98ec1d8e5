using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Converts the records of which copies hold all vectors. Feature level 4 keeps lists of complete, proven and marked
/// copies. Later levels keep at most one reason to distrust each copy (<see cref="CopyReason"/>).
/// </summary>
internal static class Level4Upgrade
{
    /// <summary>
    /// Replaces the lists of all shards with reasons. A marked copy stays marked, and a copy that was not complete
    /// stays out of the routes. A copy that was complete but not proven gets <see cref="CopyReason.Doubt"/>.
    /// </summary>
    public static void ConvertToReasons(PlacementDraft draft)
    {
        foreach (var worker in draft.AllWorkers.Where(worker => worker.HasJustRestarted).ToArray())
        {
            Level4RestartCheck.Finish(draft, worker);
        }

        foreach (var shard in draft.AllShards.ToArray())
        {
            var converted = shard with
            {
                CopyRecords = CopyRecords.NullIfEmpty(DeriveRecords(draft, shard)),
                CompleteCopies = null,
                ProvenCopies = null,
                MarkedCopies = null,
            };
            if (converted != shard)
            {
                draft.Put(converted);
            }
        }
    }

    /// <summary>Converts a backup that was just installed, if it has lists and the cluster has reasons.</summary>
    public static void ConvertRestoredCopies(PlacementDraft draft, int backupLevel, int clusterLevel)
    {
        if (backupLevel < Level5.CopyReasons && clusterLevel >= Level5.CopyReasons)
        {
            ConvertToReasons(draft);
        }
    }

    private static ImmutableArray<CopyRecord> DeriveRecords(PlacementDraft draft, Shard shard)
    {
        // The marked copies may include search-only copies, which are not among the replicas.
        var markedIds = shard.MarkedCopies ?? [];
        var workerIds = shard.Replicas.Union(markedIds).Order();

        // Revision 0 means that no scrub is too old to clear the reason.
        CopyRecord ToRecord(ulong id) => new(id, draft.GetReplica(shard, id).DerivedReason, Revision: 0);
        return [.. workerIds.Select(ToRecord).Where(record => record.Reason != CopyReason.None)];
    }
}
