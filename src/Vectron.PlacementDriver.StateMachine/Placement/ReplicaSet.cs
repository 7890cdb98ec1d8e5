using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>The workers for the replicas of one shard.</summary>
/// <param name="Replicas">Worker ids; the first one is the intended leader.</param>
/// <param name="Reason">Why these workers were chosen, in one sentence.</param>
internal sealed record ReplicaSet(ImmutableArray<ulong> Replicas, CodedMessage Reason);
