using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>Records the members and epochs that workers report for their shards while the cluster is frozen.</summary>
/// <remarks>
/// A worker that reports a shard's members claims to lead that shard. If the driver does not know the worker as a
/// member, it is a <em>stranger</em>. The state may come from a backup that was taken before the shard moved there. But
/// the stranger may also belong to another cluster with the same shard ids, so its claim needs confirmation.
/// Below the feature level <c>ConfirmedFreezes</c>, a stranger is believed without it.
/// <para>A shard stores one confirmed stranger in <see cref="Shard.NamedLeaderId"/>, and one unconfirmed claimant in
/// <see cref="Shard.ClaimedById"/>.</para>
/// </remarks>
internal static class ReportedMembers
{
    public static void Record(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var needsConfirmation = draft.FeatureLevel >= FeatureLevels.ConfirmedFreezes;
        if (needsConfirmation)
        {
            RecordConfirmedStrangers(draft, heartbeat);
        }

        // Epochs are recorded only after a restore, because routes then use the workers' epochs (see RestoredRoute).
        if (draft.Freeze?.EpochsRaisedBy is not null)
        {
            EpochReports.Record(draft, heartbeat);
        }

        foreach (var report in heartbeat.Memberships)
        {
            if (FindShardIfReportIsValid(draft, heartbeat.WorkerId, report) is not { } shard)
            {
                continue;
            }

            if (needsConfirmation && !IsMemberOrConfirmedStranger(shard, heartbeat.WorkerId))
            {
                // An unconfirmed claim blocks the end of the freeze.
                RecordClaimIfNone(draft, shard, heartbeat.WorkerId);
            }
            else
            {
                RecordGroupAndSettleClaim(draft, shard, heartbeat.WorkerId, report);
            }
        }
    }

    // A known member confirms a stranger's claim by naming it as leader.
    private static void RecordConfirmedStrangers(PlacementDraft draft, RecordHeartbeat heartbeat)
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

    private static bool IsKnownMember(Shard shard, ulong workerId) => shard.IndexOfMember(workerId) >= 0;

    private static bool IsMemberOrConfirmedStranger(Shard shard, ulong workerId) =>
        IsKnownMember(shard, workerId) || shard.NamedLeaderId == workerId;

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

    private static void RecordClaimIfNone(PlacementDraft draft, Shard shard, ulong claimantId)
    {
        if (shard.ClaimedById is null)
        {
            draft.Put(shard with { ClaimedById = claimantId });
        }
    }

    private static void RecordGroupAndSettleClaim(
        PlacementDraft draft, Shard shard, ulong leaderId, ShardMembershipReport report)
    {
        var isOutdated = report.ConfigChangeId < shard.ConfigChangeId;
        if (isOutdated)
        {
            return;
        }

        var group = new ReportedGroup(leaderId, report.Members);
        if (IsClaimantAmongMembers(shard, report))
        {
            // The claimant belongs to the group after all, so its claim no longer blocks the end of the freeze.
            draft.Put(shard with { Reported = group, ConfigChangeId = report.ConfigChangeId, ClaimedById = null });
            return;
        }

        var isRecorded = group.Equals(shard.Reported) && report.ConfigChangeId == shard.ConfigChangeId;
        if (!isRecorded)
        {
            draft.Put(shard with { Reported = group, ConfigChangeId = report.ConfigChangeId });
        }
    }

    private static bool IsClaimantAmongMembers(Shard shard, ShardMembershipReport report) =>
        shard.ClaimedById is { } claimantId && report.Members.Contains(claimantId);
}
