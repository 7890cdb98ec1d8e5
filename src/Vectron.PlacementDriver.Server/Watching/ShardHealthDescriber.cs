using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>Judges single shards of one state, and reads no others. Not thread-safe.</summary>
internal sealed class ShardHealthDescriber(PlacementSnapshot snapshot)
{
    private readonly ShardProblems problems = new(snapshot);

    /// <summary>Describes the health of a shard.</summary>
    public ShardHealthView Describe(Shard shard)
    {
        var tally = ShardTally.Of(snapshot, shard);
        return new ShardHealthView
        {
            Status = HealthDescription.GetStatusName(tally),
            CountedReplicas = tally.UsableCount,
            UnderReplicated = ServesRequests(shard) && tally.Health != ShardHealth.Full,
            HasLeader = tally.HasLeader,
            Problems = { problems.Describe(tally) },
            CleanScrubUnixMs = shard.Scrub?.CleanUnixMs ?? 0,
            IncompleteWorkerIds = { ShardContents.FindIncompleteWorkerIds(snapshot, shard) },
        };
    }

    /// <summary>Whether a shard serves, and its description would show nothing wrong.</summary>
    public bool IsSound(Shard shard)
    {
        var tally = ShardTally.Of(snapshot, shard);
        return ServesRequests(shard)
            && tally is { HasLeader: true, Health: ShardHealth.Full }
            && problems.Describe(tally).IsEmpty
            && !ShardContents.FindIncompleteWorkerIds(snapshot, shard).Any();
    }

    private static bool ServesRequests(Shard shard) => !shard.Retiring && !shard.IsForming;
}
