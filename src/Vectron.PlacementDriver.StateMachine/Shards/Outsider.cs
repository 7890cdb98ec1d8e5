using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>A member of a shard's group whose reports name no leader.</summary>
/// <param name="WorkerId">The member.</param>
/// <param name="SinceUnixMs">The time of the first of these reports, by the cluster clock.</param>
public sealed record Outsider(ulong WorkerId, long SinceUnixMs)
{
    /// <summary>True if the shard's leader last reported a group without this member; otherwise null.</summary>
    [SinceLevel(Level8.RemovedReplicas)]
    public bool? IsRemoved { get; init; }
}
