using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>The JSON document in which the leader returns the outcomes of forwarded proposals.</summary>
internal sealed record OutcomesDocument(int Version, ImmutableArray<CommandOutcome> Outcomes);
