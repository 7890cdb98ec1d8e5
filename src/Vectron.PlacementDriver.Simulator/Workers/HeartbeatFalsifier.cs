using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>Falsifies a heartbeat, to simulate a misbehaving worker.</summary>
internal static class HeartbeatFalsifier
{
    // The worker falsely claims to run shards 1 to 6. These shards exist in every test cluster.
    // If the worker reported an unknown shard id, the driver would take it as a sign that its state is outdated.
    private const ulong ForeignShardCount = 6;
    private const ulong NonMemberLeaderId = 1_000_000;

    public static void Falsify(HeartbeatRequest heartbeat, WorkerLie lie)
    {
        switch (lie)
        {
            case WorkerLie.RunsForeignShards:
                AddForeignShards(heartbeat);
                break;
            case WorkerLie.NamesStrangeLeader:
                ReportNonMemberAsLeader(heartbeat);
                break;
            case WorkerLie.ReportsLowerEpoch:
                LowerEpochs(heartbeat);
                break;
            case WorkerLie.ClaimsToLeadAlone:
                ReportAsOnlyMember(heartbeat);
                break;
            case WorkerLie.None:
            default:
                break;
        }
    }

    private static void AddForeignShards(HeartbeatRequest heartbeat)
    {
        for (var shard = 1UL; shard <= ForeignShardCount; shard++)
        {
            if (!heartbeat.RunningShards.Contains(shard))
            {
                heartbeat.RunningShards.Add(shard);
            }
        }
    }

    private static void ReportNonMemberAsLeader(HeartbeatRequest heartbeat)
    {
        foreach (var leaderInfo in heartbeat.ShardLeaderInfo)
        {
            leaderInfo.LeaderId = NonMemberLeaderId;
        }
    }

    private static void LowerEpochs(HeartbeatRequest heartbeat)
    {
        foreach (var progress in heartbeat.ShardProgress)
        {
            if (progress.ShardEpoch > 0)
            {
                progress.ShardEpoch--;
            }
        }
    }

    private static void ReportAsOnlyMember(HeartbeatRequest heartbeat)
    {
        var workerId = ulong.Parse(heartbeat.WorkerId, CultureInfo.InvariantCulture);
        heartbeat.ShardMembership.Clear();
        foreach (var leaderInfo in heartbeat.ShardLeaderInfo)
        {
            leaderInfo.LeaderId = workerId;

            // The high ConfigChangeId makes the false membership look newer than the real membership.
            heartbeat.ShardMembership.Add(
                new ShardMembershipInfo { ShardId = leaderInfo.ShardId, ConfigChangeId = 1_000, NodeIds = { workerId } });
        }
    }
}
