using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Commands;

/// <summary>One log entry: commands that were pending together, in the order in which they are applied.</summary>
/// <param name="UnixMs">The leader's wall clock when it created the entry, in milliseconds since 1970.</param>
/// <param name="Proposals">The proposed commands; never empty.</param>
public sealed record CommandBatch(long UnixMs, ImmutableArray<Proposal> Proposals);
