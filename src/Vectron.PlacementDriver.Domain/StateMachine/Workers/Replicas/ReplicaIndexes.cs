using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>
/// Tracks the log indexes that a worker's replicas have applied. An index of 0 means unknown: after a worker starts, it
/// reports 0 for each shard until it first writes to that shard.
/// </summary>
internal static class ReplicaIndexes
{
    /// <summary>
    /// Merges reported indexes into the worker's stored indexes. The cost depends only on the number of reports and
    /// the number of shards on this worker.
    /// </summary>
    /// <param name="worker">The worker before the heartbeat.</param>
    /// <param name="reported">The reports, in any order. Shards that the worker does not host are ignored.</param>
    /// <returns>The known indexes, sorted by shard id; the existing array if nothing changed.</returns>
    public static ImmutableArray<ReplicaIndex>? Merge(Worker worker, ImmutableArray<ShardProgressReport> reported)
    {
        var known = worker.Indexes ?? [];
        var reports = SortByShard(reported);
        var merged = ImmutableArray.CreateBuilder<ReplicaIndex>(worker.Shards.Count);

        // The worker's shards, the known indexes and the reports are all sorted by shard id, so one pass is enough.
        var (nextKnown, nextReport) = (0, 0);
        foreach (var id in worker.Shards)
        {
            while (nextKnown < known.Length && known[nextKnown].ShardId < id)
            {
                nextKnown++;
            }

            while (nextReport < reports.Length && reports[nextReport].ShardId < id)
            {
                nextReport++;
            }

            var isKnown = nextKnown < known.Length && known[nextKnown].ShardId == id;
            var knownIndex = isKnown ? known[nextKnown].Applied : 0;
            var isReported = nextReport < reports.Length && reports[nextReport].ShardId == id;
            var reportedIndex = isReported ? reports[nextReport].AppliedIndex : 0;
            var applied = reportedIndex > 0 ? reportedIndex : knownIndex;
            if (applied > 0)
            {
                merged.Add(new ReplicaIndex(id, applied));
            }
        }

        // Even an empty result replaces null, because null means that the indexes are not tracked yet.
        var isUnchanged = worker.Indexes is not null
            && merged.Count == known.Length
            && known.AsSpan().SequenceEqual(merged.ToArray());
        return isUnchanged ? worker.Indexes : merged.ToImmutable();
    }

    /// <summary>Whether the worker has sent a heartbeat at a feature level that stores indexes.</summary>
    public static bool AreTracked(Worker worker) => worker.Indexes is not null;

    /// <summary>Whether the worker has reported an index for any shard.</summary>
    public static bool AreReported(Worker worker) => worker.Indexes is { IsEmpty: false };

    /// <summary>
    /// Returns the worker with each stored index set to the highest index that any replica of the shard has applied.
    /// Call this when an operator has confirmed that the worker's copies are complete. After a future outage, the
    /// driver can then tell which writes the worker missed. The indexes from before a restart are forgotten.
    /// </summary>
    public static Worker ResetToCurrent(IPlacementState state, Worker worker)
    {
        if (worker.IsSearchOnly)
        {
            return worker with { EarlierIndexes = null };
        }

        var indexes = worker.Shards.Select(id => new ReplicaIndex(id, GetCurrentIndex(state, id)));
        return worker with { EarlierIndexes = null, Indexes = [.. indexes.Where(index => index.Applied > 0)] };
    }

    /// <summary>
    /// Returns the worker with some stored indexes set to the shard's highest applied index. This affects each given
    /// shard for which the heartbeat names a leader but reports no index. Such a replica has applied no write since it
    /// started, so its stored index would otherwise stay behind until the next write.
    /// </summary>
    public static Worker ResetUnreported(IPlacementState state, Worker worker, IEnumerable<ulong> shardIds, RecordHeartbeat heartbeat)
    {
        var ids = new SortedSet<ulong>(shardIds);
        ids.IntersectWith(heartbeat.Leaders.Where(report => report.LeaderId != 0).Select(report => report.ShardId));
        ids.ExceptWith(heartbeat.Progress.Where(report => report.AppliedIndex != 0).Select(report => report.ShardId));
        var reports = ids.Select(id => new ShardProgressReport(id, GetCurrentIndex(state, id), ShardEpoch: 0));
        return worker with { Indexes = Merge(worker, [.. reports]) };
    }

    /// <summary>Returns the applied index for one shard, or 0 if it is unknown.</summary>
    public static ulong Find(ImmutableArray<ReplicaIndex>? indexes, ulong shardId) =>
        IShardKeyed.Find(indexes.GetValueOrDefault().AsSpan(), shardId)?.Applied ?? 0;

    private static ImmutableArray<ShardProgressReport> SortByShard(ImmutableArray<ShardProgressReport> reported)
    {
        for (var i = 1; i < reported.Length; i++)
        {
            if (reported[i - 1].ShardId > reported[i].ShardId)
            {
                return [.. reported.OrderBy(report => report.ShardId)];
            }
        }

        return reported;
    }

    private static ulong GetCurrentIndex(IPlacementState state, ulong shardId) =>
        CopyProof.GetHighestAppliedIndex(state, state.FindShard(shardId)!);
}
