using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>The replicas of a shard at one of its epochs.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="Replicas">The ids of the workers that hold the replicas.</param>
public sealed record Membership(ulong Epoch, ImmutableArray<ulong> Replicas);
