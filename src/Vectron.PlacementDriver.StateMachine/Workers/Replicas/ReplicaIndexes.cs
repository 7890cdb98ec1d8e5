using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>
/// Tracks the log indexes that a worker's replicas have applied. An index of 0 means unknown: after a worker starts, it
/// may report 0 for a shard until it first writes to that shard.
/// </summary>
internal static class ReplicaIndexes
{
    /// <summary>
    /// Merges reported indexes into the worker's stored indexes. A reported index replaces the stored one, unless it is
    /// 0. The cost depends only on the number of reports and the number of shards on this worker.
    /// </summary>
    /// <param name="worker">The worker before the heartbeat.</param>
    /// <param name="reported">The reports, in any order. Shards that the worker does not host are ignored.</param>
    /// <param name="unreported">The shards whose known index was not reported; the existing array if unchanged.</param>
    /// <returns>The known indexes, sorted by shard id; the existing array if nothing changed.</returns>
    public static ImmutableArray<ReplicaIndex> Merge(
        Worker worker, ImmutableArray<ShardProgressReport> reported, out ImmutableArray<ulong> unreported)
    {
        ImmutableArray<ulong>.Builder? unreportedIds = null;
        var known = worker.Indexes ?? [];
        var reports = SortByShard(reported);
        var merged = ImmutableArray.CreateBuilder<ReplicaIndex>(worker.Shards.Count);

        // The worker's shards, the known indexes and the reports are all sorted by shard id, so one pass is enough.
        var knownPosition = 0;
        var reportPosition = 0;
        foreach (var id in worker.ShardIds)
        {
            var knownIndex = SeekKnownIndex(known, id, ref knownPosition);
            var reportedIndex = SeekReportedIndex(reports, id, ref reportPosition);
            var applied = reportedIndex > 0 ? reportedIndex : knownIndex;
            if (applied > 0)
            {
                merged.Add(new ReplicaIndex(id, applied));
            }

            if (reportedIndex == 0 && knownIndex > 0)
            {
                unreportedIds ??= ImmutableArray.CreateBuilder<ulong>();
                unreportedIds.Add(id);
            }
        }

        unreported = KeepIfEqual(worker.UnreportedIndexes, unreportedIds?.DrainToImmutable() ?? []);

        // Even an empty result replaces null, because null means that the indexes are not tracked yet.
        var indexes = merged.DrainToImmutable();
        var isUnchanged = worker.Indexes is not null && known.AsSpan().SequenceEqual(indexes.AsSpan());
        return isUnchanged ? known : indexes;
    }

    /// <summary>Whether the worker has sent a heartbeat at a feature level that stores indexes.</summary>
    public static bool AreTracked(Worker worker) => worker.Indexes is not null;

    /// <summary>Whether the worker has reported an index for any shard.</summary>
    public static bool AreReported(Worker worker) => worker.Indexes is { IsEmpty: false };

    /// <summary>
    /// Returns the worker with each stored index set to the highest index that any replica of the shard has applied.
    /// Call this when an operator has confirmed that the worker's copies are complete. After a future outage, the
    /// driver can then tell which writes the worker missed. Also clears <c>EarlierIndexes</c>, where older feature
    /// levels keep the indexes from before a restart.
    /// </summary>
    public static Worker RaiseAllToHighest(IPlacementState state, Worker worker)
    {
        if (worker.IsSearchOnly)
        {
            return worker with { EarlierIndexes = null };
        }

        var knownIndexes = worker.Shards
            .Select(id => new ReplicaIndex(id, GetHighestIndex(state, id)))
            .Where(index => index.Applied > 0);
        return WithRaisedIndexes(worker with { EarlierIndexes = null }, [.. knownIndexes]);
    }

    /// <summary>
    /// Returns the worker with the stored indexes of its restarted replicas raised to their shards' highest. A replica
    /// counts as restarted if the heartbeat names its leader but has no index for it. Only the given shards are
    /// considered, whose lag the caller has already judged.
    /// </summary>
    /// <remarks>
    /// Suppose that a replica restarts at index 10 and catches up with the others at 200. It reports no index until the
    /// next write, so 10 stays stored. <see cref="CopyEvidence"/> judges that lag at the first heartbeat. Storing 200
    /// keeps it from judging the same lag again at every later heartbeat.
    /// </remarks>
    public static Worker RaiseOutdatedIndexes(
        IPlacementState state, Worker worker, IEnumerable<ulong> shardIdsWithJudgedLag, RecordHeartbeat heartbeat)
    {
        var idsWithLeader = heartbeat.Leaders.Where(report => report.LeaderId != 0).Select(report => report.ShardId);
        var idsWithIndex = heartbeat.Progress
            .Where(report => report.AppliedIndex != 0)
            .Select(report => report.ShardId);
        var idsToRaise = new SortedSet<ulong>(shardIdsWithJudgedLag);
        idsToRaise.IntersectWith(idsWithLeader);
        idsToRaise.ExceptWith(idsWithIndex);
        foreach (var view in heartbeat.Leaders)
        {
            if (idsToRaise.Contains(view.ShardId) && AwaitsLeaderIndex(state, worker, view))
            {
                idsToRaise.Remove(view.ShardId);
            }
        }

        return RaiseToHighest(state, worker, idsToRaise);
    }

    /// <summary>Returns the worker with the stored indexes of some shards raised to those shards' highest.</summary>
    public static Worker RaiseToHighest(IPlacementState state, Worker worker, IEnumerable<ulong> shardIds)
    {
        // The highest indexes are merged as if the worker had reported them.
        var reports = shardIds.Select(id => new ShardProgressReport(id, GetHighestIndex(state, id), ShardEpoch: 0));
        return WithRaisedIndexes(worker, Merge(worker, [.. reports], out _));
    }

    // The old index is the only sign that the replica needs a snapshot. So it stays until the leader is known to send
    // one that counts, or until there is evidence against the copy.
    private static bool AwaitsLeaderIndex(IPlacementState state, Worker worker, ShardLeaderReport view)
    {
        var shard = state.FindShard(view.ShardId)!;
        return IgnoredSnapshots.MaySendWithoutIndex(state.GetReplica(shard, view.LeaderId))
            && state.GetReplica(shard, worker).Reason < CopyReason.Gap;
    }

    // An index that was unknown until now is not one that the worker has reported.
    private static Worker WithRaisedIndexes(Worker worker, ImmutableArray<ReplicaIndex> indexes)
    {
        if (worker.UnreportedIndexes is not { } unreported)
        {
            return worker with { Indexes = indexes };
        }

        var guessedIds = indexes.Select(index => index.ShardId).Where(id => Find(worker.Indexes, id) == 0);
        return worker with
        {
            Indexes = indexes,
            UnreportedIndexes = KeepIfEqual(unreported, [.. unreported.Union(guessedIds).Order()]),
        };
    }

    // An unchanged array is kept, because Worker records compare their arrays by reference.
    private static ImmutableArray<ulong> KeepIfEqual(ImmutableArray<ulong>? stored, ImmutableArray<ulong> ids) =>
        stored is { } storedIds && storedIds.AsSpan().SequenceEqual(ids.AsSpan()) ? storedIds : ids;

    /// <summary>Returns the applied index for one shard, or 0 if it is unknown.</summary>
    public static ulong Find(ImmutableArray<ReplicaIndex>? indexes, ulong shardId, int likelyPosition = 0)
    {
        var known = indexes ?? [];
        var index = IShardKeyed.Find(known.AsSpan(), shardId, likelyPosition);
        return index?.Applied ?? 0;
    }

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

    // Advances the position past all lower shard ids, and returns the shard's stored index; 0 for none.
    private static ulong SeekKnownIndex(ImmutableArray<ReplicaIndex> known, ulong shardId, ref int position)
    {
        while (position < known.Length && known[position].ShardId < shardId)
        {
            position++;
        }

        var isKnown = position < known.Length && known[position].ShardId == shardId;
        return isKnown ? known[position].Applied : 0;
    }

    // Advances the position past all lower shard ids, and returns the shard's reported index; 0 for none.
    private static ulong SeekReportedIndex(ImmutableArray<ShardProgressReport> reports, ulong shardId, ref int position)
    {
        while (position < reports.Length && reports[position].ShardId < shardId)
        {
            position++;
        }

        var isReported = position < reports.Length && reports[position].ShardId == shardId;
        return isReported ? reports[position].AppliedIndex : 0;
    }

    private static ulong GetHighestIndex(IPlacementState state, ulong shardId) =>
        CopyProof.GetHighestAppliedIndex(state, state.FindShard(shardId)!);
}
