using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// What a worker has reported about a moving shard during the move. Reset when the worker registers again.
/// </summary>
/// <param name="WorkerId">The worker.</param>
/// <param name="ShownEpoch">The highest shard epoch that the worker reported; 0 for none.</param>
/// <param name="AppliedIndex">The latest applied log index that the worker reported; 0 for none.</param>
/// <param name="RunningSinceUnixMs">
/// A time on the cluster clock. Since then, every heartbeat from the worker has reported the shard as running. The
/// value is 0 if the last heartbeat did not report the shard.
/// </param>
[method: JsonConstructor]
public readonly record struct ReplicaEvidence(
    ulong WorkerId, ulong ShownEpoch, ulong AppliedIndex, long RunningSinceUnixMs);
