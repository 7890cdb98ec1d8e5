using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// A vector that a replica stores, but that its search did not find. Later scrubs search for it again, because a new
/// sample includes only vectors that some search finds.
/// </summary>
/// <param name="WorkerId">The worker whose replica has the poor index.</param>
/// <param name="Id">The vector's id, of at most <see cref="MissingVector.MaxIdLength"/> characters.</param>
[method: JsonConstructor]
public readonly record struct MissedVector(ulong WorkerId, string Id);
