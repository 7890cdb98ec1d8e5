using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>The result of checking the history of one key.</summary>
/// <param name="Verdict">Whether the history is linearizable.</param>
/// <param name="LongestValidOrder">
/// The longest valid order of calls that was found. It contains all completed calls if the history is linearizable.
/// </param>
/// <param name="ViolatingOperation">
/// A completed call that fits into no valid order; null unless the verdict is a violation.
/// </param>
public sealed record LinearizabilityResult(Verdict Verdict, ImmutableArray<Operation> LongestValidOrder, Operation? ViolatingOperation);
