namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>A write that a copy has missed. Its value is null if it is a delete.</summary>
internal readonly record struct Loss(ulong ShardId, ulong WorkerId, ulong Key, int? Value);
