using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>A vector as a worker stores it.</summary>
/// <param name="Id">The id that the client chose.</param>
/// <param name="Values">Its components.</param>
internal sealed record StoredVector(string Id, ImmutableArray<float> Values);
