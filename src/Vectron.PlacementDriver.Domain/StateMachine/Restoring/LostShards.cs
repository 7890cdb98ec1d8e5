using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>Tells the shard ids that a cluster has given out from those that a lost state may have used.</summary>
/// <param name="NextId">The cluster's next shard id.</param>
/// <param name="SkippedIds">The ids that it has skipped. The forced end of a freeze empties this list.</param>
internal readonly record struct LostShards(ulong NextId, ImmutableArray<IdRange> SkippedIds)
{
    /// <summary>Whether the cluster has given out any shard id.</summary>
    public bool HasHadShard =>
        NextId != LostStateEvidence.FirstShardId
        && !SkippedIds.Contains(new IdRange(LostStateEvidence.FirstShardId, NextId));

    public static LostShards Of(PlacementDraft draft) => new(draft.NextShardId, draft.SkippedShardIds);

    public static LostShards Of(PlacementSnapshot state) => new(state.NextShardId, state.SkippedShardIds);

    /// <summary>The shards that the sender runs. A basic worker lists them only in its reports of leaders.</summary>
    public static IEnumerable<ulong> ListReportedIds(RecordHeartbeat heartbeat) =>
        heartbeat.RunningShards.Concat(heartbeat.Leaders.Select(report => report.ShardId));

    /// <summary>Returns a shard in the heartbeat that the cluster never created; null if there is none.</summary>
    public ulong? FindIn(RecordHeartbeat heartbeat)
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
}
