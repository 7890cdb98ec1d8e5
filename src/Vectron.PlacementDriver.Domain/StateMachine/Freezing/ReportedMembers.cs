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
            RecordLeaders(draft, heartbeat);
        }

        // Epochs are recorded only after a restore, because routes then use the workers' epochs (see RestoredRoute).
        if (draft.Freeze?.EpochsRaisedBy is not null)
        {
            RecordEpochs(draft, heartbeat);
        }

        foreach (var report in heartbeat.Memberships)
        {
            // A worker that sends this report claims to lead the shard. Skip the report if it is malformed or does not
            // list its sender as a member. Outdated reports are skipped further below.
            if (!report.Members.Contains(heartbeat.WorkerId)
                || draft.FindShard(report.ShardId) is not { Retiring: false } shard
                || !ShardReport.IsPlausibleIndex(report.ConfigChangeId)
                || report.Members.Distinct().Count() != report.Members.Length)
            {
                continue;
            }

            // The sender is not a known member, and no replica has reported it as leader (NamedLeaderId). Record only
            // its claim.
            if (needsConfirmation && shard.IndexOfMember(heartbeat.WorkerId) < 0 && shard.NamedLeaderId != heartbeat.WorkerId)
            {
                if (shard.ClaimedById is null)
                {
                    draft.Put(shard with { ClaimedById = heartbeat.WorkerId });
                }

                continue;
            }

            if (report.ConfigChangeId < shard.ConfigChangeId)
            {
                continue;
            }

            var group = new ReportedGroup(heartbeat.WorkerId, report.Members);
            // Clear the claim if the claiming worker is among the reported members. That worker may really have been
            // the leader earlier, even though no replica confirmed it.
            var claimedBy = shard.ClaimedById is { } claimant && report.Members.Contains(claimant) ? null : shard.ClaimedById;
            if (!group.Equals(shard.Reported) || report.ConfigChangeId != shard.ConfigChangeId || claimedBy != shard.ClaimedById)
            {
                draft.Put(shard with { Reported = group, ConfigChangeId = report.ConfigChangeId, ClaimedById = claimedBy });
            }
        }
    }

    // A worker remembers the epochs of shards that it has stopped, so only those of running shards count.
    private static void RecordEpochs(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var running = new SortedSet<ulong>(heartbeat.RunningShards);
        var epochs = new SortedDictionary<ulong, ulong>();
        foreach (var report in heartbeat.Progress.Where(report => running.Contains(report.ShardId)))
        {
            epochs[report.ShardId] = Math.Max(report.ShardEpoch, epochs.GetValueOrDefault(report.ShardId));
        }

        foreach (var shardId in draft.FindWorker(heartbeat.WorkerId)?.Shards ?? [])
        {
            var epoch = epochs.GetValueOrDefault(shardId);
            if (draft.FindShard(shardId) is { Retiring: false } shard
                && shard.Replicas.Contains(heartbeat.WorkerId)
                && shard.GetReportedEpoch(heartbeat.WorkerId) != epoch)
            {
                var all = shard.Replicas.Select(id => id == heartbeat.WorkerId ? epoch : shard.GetReportedEpoch(id));
                draft.Put(shard with { ReportedEpochs = [.. all] });
            }
        }
    }

    private static void RecordLeaders(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        foreach (var (shardId, leaderId) in LeaderViews.Of(heartbeat))
        {
            if (leaderId == 0 || draft.FindShard(shardId) is not { Retiring: false } shard)
            {
                continue;
            }

            // Record the leader only if the sender is a known member and the leader is not.
            var memberNamesStranger = shard.IndexOfMember(heartbeat.WorkerId) >= 0 && shard.IndexOfMember(leaderId) < 0;
            if (memberNamesStranger && shard.NamedLeaderId != leaderId)
            {
                draft.Put(shard with { NamedLeaderId = leaderId });
            }
        }
    }
}
