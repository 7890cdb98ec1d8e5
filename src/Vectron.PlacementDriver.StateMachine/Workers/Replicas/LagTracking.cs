using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>
/// Decides from a worker's heartbeat which of its replicas are behind. Such a replica is probably installing a Raft
/// snapshot: it names its leader, but its searches find nothing.
/// </summary>
/// <remarks>
/// Only its own heartbeat judges a replica. Its index is then newer than the others' stored ones, so a healthy replica
/// of a busy shard does not seem to lag.
/// </remarks>
internal static class LagTracking
{
    /// <summary>
    /// Updates the worker's lag records. The draft must already hold the applied indexes from the heartbeat, but not
    /// yet the leaders that the heartbeat names.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker workerBefore, RecordHeartbeat heartbeat)
    {
        var worker = draft.FindWorker(workerBefore.Id)!;
        var mayHaveRecords = worker.HasFullSnapshots || worker.Lags is not null;
        if (draft.FeatureLevel < Level8.LaggingReplicas || !mayHaveRecords)
        {
            return;
        }

        var candidates = FindCandidates(draft, worker, workerBefore);
        if (candidates.Count == 0 && worker.Lags is null)
        {
            return;
        }

        var records = UpdateRecords(draft, workerBefore, heartbeat, candidates);

        // A record can end without a reported index. The old stored index would then start a new record at once.
        var endedShardIds = candidates.Select(record => record.ShardId)
            .Where(id => workerBefore.FindLag(id) is not null)
            .Except(records.Select(record => record.ShardId));
        worker = ReplicaIndexes.RaiseOutdatedIndexes(draft, worker, endedShardIds, heartbeat);
        draft.Put(WithRecords(worker, records));
    }

    /// <summary>Whether a group's log may no longer hold the entries that a replica at this index needs.</summary>
    public static bool IsFarBehind(ulong index, ulong groupIndex) =>
        groupIndex > index && groupIndex - index > CopyEvidence.MaxMissedEntries;

    // Returns the existing records, and new ones for the replicas that have just fallen behind, in order of shard id.
    private static List<LagRecord> FindCandidates(PlacementDraft draft, Worker worker, Worker workerBefore)
    {
        var candidates = new List<LagRecord>();
        foreach (var replica in CopyEvidence.GetNonRetiringReplicas(draft, worker))
        {
            var record = worker.FindLag(replica.Shard.Id) ?? FindNewLag(replica, replica.With(workerBefore));
            if (record is not null && replica.IsLagTracked)
            {
                candidates.Add(record.Value);
            }
        }

        return candidates;
    }

    private static LagRecord? FindNewLag(in Replica replica, in Replica replicaBefore)
    {
        var indexNow = replica.AppliedIndex;
        var indexBefore = replicaBefore.AppliedIndex;

        // An unknown index does not stand still. A move can add a replica to an idle shard without learning its index.
        var standsStill = indexNow != 0 && indexNow <= indexBefore;
        if (replicaBefore.TakesPart && !standsStill)
        {
            return null;
        }

        // A restarted replica replays its own log, so its first report may be lower than what it already has.
        var index = Math.Max(indexNow, indexBefore);
        if (FindGroupIndex(replica) is not { } groupIndex || !IsFarBehind(index, groupIndex))
        {
            return null;
        }

        return new LagRecord(replica.Shard.Id, index, groupIndex, replica.State.ClockUnixMs, QuietSinceUnixMs: 0);
    }

    // Returns null if there is no member to compare with.
    private static ulong? FindGroupIndex(in Replica replica)
    {
        ulong? highest = null;
        foreach (var other in replica.State.GetReplicas(replica.Shard))
        {
            if (other.WorkerId != replica.WorkerId && other.KeepsUp)
            {
                highest = Math.Max(highest ?? 0, other.AppliedIndex);
            }
        }

        return highest;
    }

    private static ImmutableArray<LagRecord> UpdateRecords(
        PlacementDraft draft, Worker workerBefore, RecordHeartbeat heartbeat, List<LagRecord> candidates)
    {
        var leaderIds = LeaderViews.Of(heartbeat)
            .ToImmutableSortedDictionary(view => view.ShardId, view => view.LeaderId);
        var indexes = new SortedDictionary<ulong, ulong>();
        foreach (var report in heartbeat.Progress)
        {
            indexes.TryAdd(report.ShardId, report.AppliedIndex);
        }

        var records = ImmutableArray.CreateBuilder<LagRecord>();
        foreach (var candidate in candidates)
        {
            var replicaBefore = draft.GetReplica(draft.FindShard(candidate.ShardId)!, workerBefore);
            var reportedIndex = indexes.GetValueOrDefault(candidate.ShardId);
            var leaderId = leaderIds.GetValueOrDefault(candidate.ShardId);
            var record = WithReport(candidate, replicaBefore, reportedIndex, namesLeader: leaderId != 0);
            var claimsToLead = leaderId == workerBefore.Id;
            if (!claimsToLead && !HasCaughtUp(draft, record, reportedIndex))
            {
                records.Add(record);
            }
        }

        return records.ToImmutable();
    }

    private static LagRecord WithReport(
        LagRecord record, in Replica replicaBefore, ulong reportedIndex, bool namesLeader)
    {
        // If all other members are away, the replica must still reach the index that they had.
        var groupIndex = FindGroupIndex(replicaBefore) ?? record.GroupIndex;
        var staysQuiet = record.QuietSinceUnixMs != 0 && replicaBefore.TakesPart && groupIndex <= record.GroupIndex;
        var quietSinceUnixMs = staysQuiet ? record.QuietSinceUnixMs : replicaBefore.State.ClockUnixMs;
        return record with
        {
            Applied = reportedIndex != 0 ? reportedIndex : record.Applied,
            GroupIndex = groupIndex,
            QuietSinceUnixMs = namesLeader ? quietSinceUnixMs : 0,
        };
    }

    private static bool HasCaughtUp(PlacementDraft draft, LagRecord record, ulong reportedIndex)
    {
        if (!IsFarBehind(record.Applied, record.GroupIndex))
        {
            return true;
        }

        // A restarted replica may report no index until the next write, so on an idle shard it gets a fixed time.
        var isIdleWithoutIndex = reportedIndex == 0 && record.QuietSinceUnixMs != 0;
        return isIdleWithoutIndex && draft.ClockUnixMs - record.QuietSinceUnixMs >= draft.Settings.CatchUpIdleMs;
    }

    private static Worker WithRecords(Worker worker, ImmutableArray<LagRecord> records)
    {
        // An unchanged array is kept, because Worker records compare their arrays by reference.
        var stored = worker.Lags ?? [];
        if (records.SequenceEqual(stored))
        {
            return worker;
        }

        return worker with { Lags = records.IsEmpty ? null : records };
    }
}
