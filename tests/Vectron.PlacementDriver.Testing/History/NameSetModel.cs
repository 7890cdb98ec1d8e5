using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Models a small set of collection names that are created, deleted, looked up and listed. The names are checked
/// together rather than one by one, because a list call must return a consistent view of all names.
/// </summary>
/// <remarks>
/// create(name) → created or exists; delete(name) → deleted or absent; get(name) → present or absent; list() → all
/// names in ordinal order, separated by commas.
/// </remarks>
public sealed class NameSetModel : IHistoryModel<string>
{
    /// <inheritdoc/>
    public string InitialState => string.Empty;

    /// <inheritdoc/>
    public bool IsRead(Operation operation) => operation.Name is "get" or "list";

    /// <inheritdoc/>
    public string Describe(string state) => state.Length == 0 ? "nothing" : state;

    /// <inheritdoc/>
    public bool TryApply(string state, Operation operation, out string next)
    {
        ImmutableSortedSet<string> names = ImmutableSortedSet.CreateRange(
            StringComparer.Ordinal, state.Split(',', StringSplitOptions.RemoveEmptyEntries));
        var exists = names.Contains(operation.Argument);
        next = operation.Name switch
        {
            "create" => string.Join(',', names.Add(operation.Argument)),
            "delete" => string.Join(',', names.Remove(operation.Argument)),
            _ => state,
        };
        var expectedResponse = operation.Name switch
        {
            "create" => exists ? "exists" : "created",
            "delete" => exists ? "deleted" : "absent",
            "get" => exists ? "present" : "absent",
            "list" => state,
            _ => throw new InvalidOperationException($"unknown operation: {operation.Name}"),
        };
        return operation.Outcome == Outcome.Unknown || operation.Response == expectedResponse;
    }
}
