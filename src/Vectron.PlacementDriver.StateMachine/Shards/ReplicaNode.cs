using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>The newest node id under which a worker was told to run a shard.</summary>
/// <param name="Id">The node id, which is not a plain one. See <see cref="NodeId"/>.</param>
/// <param name="FailedUnixMs">
/// When the move that gave out this id was given up, by the cluster clock. It is 0 if the worker needs no cooldown.
/// </param>
[method: JsonConstructor]
public readonly record struct ReplicaNode(ulong Id, long FailedUnixMs = 0)
{
    internal ulong WorkerId => NodeId.GetWorkerId(Id);
}
