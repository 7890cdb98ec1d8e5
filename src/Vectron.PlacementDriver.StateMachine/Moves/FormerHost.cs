using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>A worker that used to have a shard in its assignment list.</summary>
/// <param name="WorkerId">The worker.</param>
/// <param name="RaftAddress">The worker's address in the shard's group.</param>
/// <param name="WasMember">
/// Whether the shard's leader was ever told to add the worker as a member. If so, the worker may have joined, and the
/// workers' Raft library (dragonboat 3.3) never takes its node id back. See <see cref="ReturnRule"/>.
/// </param>
/// <param name="UnixMs">
/// When the shard left the worker's assignment list, by the cluster clock. It is 0 if the move to this worker was
/// cancelled as no longer needed, so that the worker can get the shard again without a cooldown. For a learner,
/// it is set back so far that the cooldown lasts only until the replica has stopped.
/// </param>
[method: JsonConstructor]
public readonly record struct FormerHost(ulong WorkerId, string RaftAddress, bool WasMember, long UnixMs);
