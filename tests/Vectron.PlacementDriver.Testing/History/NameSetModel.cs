using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Models a small set of collection names that are created, deleted, looked up and listed. The names share one model,
/// because a list must show all of them at the same instant.
/// </summary>
/// <remarks>
/// create(name) → created or exists; delete(name) → deleted or absent; get(name) → present or absent; list() → all
/// names in ordinal order, separated by commas.
/// </remarks>
public sealed class NameSetModel : IHistoryModel<string>
{
    /// <inheritdoc/>
    public string Initial => string.Empty;

    /// <inheritdoc/>
    public bool IsRead(Operation operation) => operation.Call is "get" or "list";

    /// <inheritdoc/>
    public string Describe(string state) => state.Length == 0 ? "nothing" : state;

    /// <inheritdoc/>
    public bool TryApply(string state, Operation operation, out string next)
    {
        ImmutableSortedSet<string> names = ImmutableSortedSet.CreateRange(
            StringComparer.Ordinal, state.Split(',', StringSplitOptions.RemoveEmptyEntries));
        var exists = names.Contains(operation.Argument);
        next = operation.Call switch
        {
            "create" => string.Join(',', names.Add(operation.Argument)),
            "delete" => string.Join(',', names.Remove(operation.Argument)),
            _ => state,
        };
        var answer = operation.Call switch
        {
            "create" => exists ? "exists" : "created",
            "delete" => exists ? "deleted" : "absent",
            "get" => exists ? "present" : "absent",
            "list" => state,
            _ => throw new InvalidOperationException($"no such call: {operation.Call}"),
        };
        return operation.Outcome == Outcome.Unknown || operation.Answer == answer;
    }
}
