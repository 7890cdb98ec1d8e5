using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>Tells the shard ids that a cluster has given out from those that a lost state may have used.</summary>
/// <param name="FirstId">The cluster's first shard id.</param>
/// <param name="NextId">The cluster's next shard id.</param>
/// <param name="SkippedIds">The ids that it has skipped. The forced end of a freeze shortens this list.</param>
public readonly record struct LostShards(ulong FirstId, ulong NextId, ImmutableArray<IdRange> SkippedIds)
{
    /// <summary>The next shard id of a cluster that has never given out or skipped one.</summary>
    internal const ulong LowestId = 1;

    /// <summary>Whether the cluster has given out any shard id.</summary>
    public bool HasHadShard => NextId != LowestId && !SkippedIds.Contains(new IdRange(LowestId, NextId));

    /// <summary>Whether the cluster's ids differ from those of other clusters from its first shard on.</summary>
    internal bool HasDistinctIds => FirstId != LowestId;

    internal static LostShards Of(PlacementDraft draft) =>
        new(draft.FirstShardId ?? LowestId, draft.NextShardId, draft.SkippedShardIds);

    /// <summary>The shard ids of a state.</summary>
    public static LostShards Of(PlacementSnapshot state) =>
        new(state.FirstShardId ?? LowestId, state.NextShardId, state.SkippedShardIds);

    /// <summary>
    /// Lists the ids that stay skipped when an operator discards the lost shards. They belong to other clusters, so
    /// their shards are not this cluster's to delete.
    /// </summary>
    internal ImmutableArray<IdRange> ListForeignIds(int featureLevel)
    {
        if (featureLevel >= Level12.DistinctShardIds && !HasHadShard)
        {
            return SkippedIds;
        }

        return HasDistinctIds ? [new IdRange(LowestId, FirstId)] : [];
    }

    /// <summary>The shards that the sender runs. A basic worker lists them only in its reports of leaders.</summary>
    internal static IEnumerable<ulong> ListReportedIds(RecordHeartbeat heartbeat) =>
        heartbeat.RunningShards.Concat(heartbeat.Leaders.Select(report => report.ShardId));

    /// <summary>Returns a shard in the heartbeat that the cluster never created; null if there is none.</summary>
    internal ulong? FindIn(RecordHeartbeat heartbeat)
    {
        foreach (var id in ListReportedIds(heartbeat))
        {
            if (id >= NextId || IdRange.Contains(SkippedIds, id))
            {
                return id;
            }
        }

        return null;
    }

    /// <summary>Returns a shard in the heartbeat that lies outside the cluster's ids; null if there is none.</summary>
    /// <remarks>Every heartbeat needs this, so it reads the lists of <see cref="ListReportedIds"/> directly.</remarks>
    internal ulong? FindForeignIn(RecordHeartbeat heartbeat)
    {
        foreach (var id in heartbeat.RunningShards)
        {
            if (IsForeign(id))
            {
                return id;
            }
        }

        foreach (var report in heartbeat.Leaders)
        {
            if (IsForeign(report.ShardId))
            {
                return report.ShardId;
            }
        }

        return null;
    }

    private bool IsForeign(ulong id) => id < FirstId || id >= NextId;
}
