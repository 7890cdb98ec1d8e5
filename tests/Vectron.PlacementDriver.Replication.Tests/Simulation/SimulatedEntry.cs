using Google.Protobuf;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>An entry of a simulated log. A leader starts its term with an empty entry.</summary>
internal sealed record SimulatedEntry(long Term, ByteString Data);
