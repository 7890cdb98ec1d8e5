using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>Falsifies a heartbeat, to simulate a misbehaving worker.</summary>
internal static class Lies
{
    // The worker claims shards 1 to this id. These ids exist in every test cluster, whereas an unknown id would look
    // like state from another driver.
    private const ulong ForeignShardCount = 6;
    private const ulong NonMemberLeader = 1_000_000;

    public static void Distort(HeartbeatRequest heartbeat, WorkerLie lie)
    {
        switch (lie)
        {
            case WorkerLie.RunsForeignShards:
                AddForeignShards(heartbeat);
                break;
            case WorkerLie.NamesStrangeLeader:
                foreach (var view in heartbeat.ShardLeaderInfo)
                {
                    view.LeaderId = NonMemberLeader;
                }

                break;
            case WorkerLie.ReportsLowerEpoch:
                foreach (var progress in heartbeat.ShardProgress)
                {
                    progress.ShardEpoch = Math.Max(progress.ShardEpoch, 1) - 1;
                }

                break;
            case WorkerLie.ClaimsToLeadAlone:
                ClaimToLeadAlone(heartbeat);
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

    private static void ClaimToLeadAlone(HeartbeatRequest heartbeat)
    {
        var self = ulong.Parse(heartbeat.WorkerId, CultureInfo.InvariantCulture);
        heartbeat.ShardMembership.Clear();
        foreach (var view in heartbeat.ShardLeaderInfo)
        {
            view.LeaderId = self;
            heartbeat.ShardMembership.Add(
                new ShardMembershipInfo { ShardId = view.ShardId, ConfigChangeId = 1_000, NodeIds = { self } });
        }
    }
}
