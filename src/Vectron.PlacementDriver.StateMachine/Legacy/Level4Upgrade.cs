using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Health;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Converts between two ways of recording which copies hold all vectors. Feature level 4 keeps lists of complete,
/// proven and marked copies. Later levels keep at most one reason to distrust each copy (<see cref="CopyReason"/>).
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
        if (backupLevel < FeatureLevels.CopyReasons && clusterLevel >= FeatureLevels.CopyReasons)
        {
            ConvertToReasons(draft);
        }
    }

    /// <summary>Returns a shard as a snapshot of the given level stores it.</summary>
    public static Shard ConvertForSnapshot(Shard shard, int stateLevel, int formatLevel)
    {
        var needsLists = stateLevel >= FeatureLevels.CopyReasons && formatLevel < FeatureLevels.CopyReasons;
        return needsLists ? ConvertToLists(shard) : shard;
    }

    /// <summary>Returns a shard with its reasons as lists, for a backup that an older release can read.</summary>
    /// <remarks>The result keeps its <c>CopyRecords</c>, because the writer omits properties of later levels.</remarks>
    public static Shard ConvertToLists(Shard shard)
    {
        // Initial members count as complete and proven without any list.
        var hasOnlyProvenInitialMembers =
            shard.CopyRecords is null && shard.Replicas.All(shard.BootstrapMembers.Contains);
        if (hasOnlyProvenInitialMembers)
        {
            return shard;
        }

        var completeIds = shard.Replicas
            .Where(id => shard.FindReasonRecord(id) is null or { Reason: CopyReason.Doubt });
        var provenIds = shard.Replicas.Where(id => shard.FindReasonRecord(id) is null);
        var markedIds = shard.GetMarkedWorkerIds();
        return shard with
        {
            CompleteCopies = [.. completeIds.Order()],
            ProvenCopies = [.. provenIds.Order()],
            MarkedCopies = CopyRecords.NullIfEmpty(markedIds),
        };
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
