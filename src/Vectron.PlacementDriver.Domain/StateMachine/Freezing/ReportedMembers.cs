using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>Records the members and epochs that workers report for their shards while the cluster is frozen.</summary>
/// <remarks>
/// A worker may claim to lead a shard even though the driver knows of no replica on that worker. The driver's state may
/// come from a backup that was taken before the shard moved there. But the worker may also belong to another cluster
/// that uses the same shard ids. So at feature level <see cref="FeatureLevels.ConfirmedFreezes"/> and above, the claim
/// is accepted only after a known replica has reported that worker as leader. Until then, the claim blocks the end of
/// the freeze.
/// </remarks>
internal static class ReportedMembers
{
    public static void Record(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var needsConfirmation = draft.FeatureLevel >= FeatureLevels.ConfirmedFreezes;
        if (needsConfirmation)
        {
            RecordConfirmedLeaders(draft, heartbeat);
        }

        // Epochs are recorded only after a restore, because routes then use the workers' epochs (see RestoredRoute).
        if (draft.Freeze?.EpochsRaisedBy is not null)
        {
            RecordEpochs(draft, heartbeat);
        }

        foreach (var report in heartbeat.Memberships)
        {
            if (FindShardIfReportIsValid(draft, heartbeat.WorkerId, report) is not { } shard)
            {
                continue;
            }

            // A worker that reports a shard's members claims to lead that shard.
            if (needsConfirmation && !IsCredibleLeader(shard, heartbeat.WorkerId))
            {
                RecordFirstClaim(draft, shard, heartbeat.WorkerId);
            }
            else
            {
                RecordGroup(draft, shard, heartbeat.WorkerId, report);
            }
        }
    }

    // A known member confirms a stranger's claim by naming it as leader. NamedLeaderId stores that stranger.
    private static void RecordConfirmedLeaders(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        foreach (var (shardId, leaderId) in LeaderViews.Of(heartbeat))
        {
            var namesLeader = leaderId != 0;
            if (!namesLeader || draft.FindShard(shardId) is not { Retiring: false } shard)
            {
                continue;
            }

            var memberNamesStranger = IsKnownMember(shard, heartbeat.WorkerId) && !IsKnownMember(shard, leaderId);
            if (memberNamesStranger && shard.NamedLeaderId != leaderId)
            {
                draft.Put(shard with { NamedLeaderId = leaderId });
            }
        }
    }

    private static void RecordEpochs(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var senderId = heartbeat.WorkerId;
        var epochsByShardId = GetEpochsOfRunningShards(heartbeat);
        var assignedShardIds = draft.FindWorker(senderId)?.Shards ?? [];
        foreach (var shardId in assignedShardIds)
        {
            if (draft.FindShard(shardId) is not { Retiring: false } shard)
            {
                continue;
            }

            // The epoch is 0 if the sender reports none.
            var epoch = epochsByShardId.GetValueOrDefault(shardId);
            if (shard.Replicas.Contains(senderId) && shard.GetReportedEpoch(senderId) != epoch)
            {
                draft.Put(WithReportedEpoch(shard, senderId, epoch));
            }
        }
    }

    // A worker remembers the epochs of shards that it has stopped, so only those of running shards count.
    private static SortedDictionary<ulong, ulong> GetEpochsOfRunningShards(RecordHeartbeat heartbeat)
    {
        var running = new SortedSet<ulong>(heartbeat.RunningShards);
        var epochs = new SortedDictionary<ulong, ulong>();
        foreach (var report in heartbeat.Progress.Where(report => running.Contains(report.ShardId)))
        {
            epochs[report.ShardId] = Math.Max(report.ShardEpoch, epochs.GetValueOrDefault(report.ShardId));
        }

        return epochs;
    }

    // ReportedEpochs has one epoch for each replica, in the order of the replicas.
    private static Shard WithReportedEpoch(Shard shard, ulong senderId, ulong epoch)
    {
        ulong GetEpoch(ulong workerId) => workerId == senderId ? epoch : shard.GetReportedEpoch(workerId);
        return shard with { ReportedEpochs = [.. shard.Replicas.Select(GetEpoch)] };
    }

    private static Shard? FindShardIfReportIsValid(PlacementDraft draft, ulong senderId, ShardMembershipReport report)
    {
        if (!report.Members.Contains(senderId))
        {
            return null;
        }

        if (draft.FindShard(report.ShardId) is not { Retiring: false } shard)
        {
            return null;
        }

        if (!ShardReport.IsPlausibleIndex(report.ConfigChangeId))
        {
            return null;
        }

        var hasDuplicates = report.Members.Distinct().Count() != report.Members.Length;
        return hasDuplicates ? null : shard;
    }

    private static bool IsCredibleLeader(Shard shard, ulong workerId) =>
        IsKnownMember(shard, workerId) || shard.NamedLeaderId == workerId;

    private static bool IsKnownMember(Shard shard, ulong workerId) => shard.IndexOfMember(workerId) >= 0;

    private static void RecordFirstClaim(PlacementDraft draft, Shard shard, ulong claimantId)
    {
        if (shard.ClaimedById is null)
        {
            draft.Put(shard with { ClaimedById = claimantId });
        }
    }

    private static void RecordGroup(PlacementDraft draft, Shard shard, ulong leaderId, ShardMembershipReport report)
    {
        var isOutdated = report.ConfigChangeId < shard.ConfigChangeId;
        if (isOutdated)
        {
            return;
        }

        var group = new ReportedGroup(leaderId, report.Members);
        var isRecorded = group.Equals(shard.Reported) && report.ConfigChangeId == shard.ConfigChangeId;
        if (IsClaimantAmongMembers(shard, report))
        {
            // The claimant belongs to the group after all, so its claim no longer blocks the end of the freeze.
            draft.Put(shard with { Reported = group, ConfigChangeId = report.ConfigChangeId, ClaimedById = null });
        }
        else if (!isRecorded)
        {
            draft.Put(shard with { Reported = group, ConfigChangeId = report.ConfigChangeId });
        }
    }

    private static bool IsClaimantAmongMembers(Shard shard, ShardMembershipReport report) =>
        shard.ClaimedById is { } claimantId && report.Members.Contains(claimantId);
}
