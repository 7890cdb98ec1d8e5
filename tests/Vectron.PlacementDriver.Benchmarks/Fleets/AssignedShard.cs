namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>The parts of an assignment that a fake worker acts on.</summary>
internal sealed record AssignedShard(ulong Id, ulong Epoch, ulong[] Replicas);
