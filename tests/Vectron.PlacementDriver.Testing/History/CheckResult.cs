using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>The result of checking the history of one key.</summary>
/// <param name="Verdict">The verdict.</param>
/// <param name="Order">
/// The longest valid order of calls that was found. It is complete if the history is linearizable.
/// </param>
/// <param name="Blocked">
/// A completed call that fits into no valid order; null unless the verdict is a violation.
/// </param>
public sealed record CheckResult(Verdict Verdict, ImmutableArray<Operation> Order, Operation? Blocked);
