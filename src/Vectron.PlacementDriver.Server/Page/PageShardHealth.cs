using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The health of a shard, as the page shows it. Two values are equal if the page would show the same.</summary>
/// <param name="Status">The name of the shard's status.</param>
/// <param name="HasLeader">Whether the shard's leader is serving.</param>
/// <param name="NotLiveMask">One bit for each position in the shard's replicas; set if that replica is stopped, silent or dead.</param>
internal readonly record struct PageShardHealth(string Status, bool HasLeader, ulong NotLiveMask)
{
    /// <summary>The health of a shard without any problem.</summary>
    public static PageShardHealth Full { get; } = new(HealthNames.Of(ShardHealth.Full), HasLeader: true, NotLiveMask: 0);

    /// <summary>Evaluates a shard.</summary>
    public static PageShardHealth Of(PlacementSnapshot state, Shard shard)
    {
        var tally = ShardTally.Of(state, shard);
        var areAllLive = tally.LiveCount >= shard.Replicas.Length;
        var notLiveMask = areAllLive ? 0 : GetNotLiveMask(state, shard);
        return new PageShardHealth(HealthDescription.GetStatusName(tally), tally.HasLeader, notLiveMask);
    }

    private static ulong GetNotLiveMask(PlacementSnapshot state, Shard shard)
    {
        var mask = 0UL;
        for (var i = 0; i < shard.Replicas.Length; i++)
        {
            // Like the tally, the page presumes that a replica runs if it claims to lead, or if its shard has never had
            // a leader. Otherwise the replicas of a new shard would look stopped until their first heartbeat.
            var presumedHealth = state.GetReplica(shard, shard.Replicas[i]).ExpectedHealth;
            if (presumedHealth is ReplicaHealth.Stopped or ReplicaHealth.Silent or ReplicaHealth.Dead)
            {
                mask |= 1UL << i;
            }
        }

        return mask;
    }
}
