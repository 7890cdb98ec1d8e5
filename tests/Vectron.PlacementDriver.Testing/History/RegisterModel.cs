namespace Vectron.PlacementDriver.Testing.History;

/// <summary>Models a single value that is written and read, such as a setting. The initial value is unknown.</summary>
/// <remarks>write(value) → written; read() → the value.</remarks>
public sealed class RegisterModel : IHistoryModel<string>
{
    private const string UnknownValue = "?";

    /// <inheritdoc/>
    public string Initial => UnknownValue;

    /// <inheritdoc/>
    public bool IsRead(Operation operation) => operation.Call == "read";

    /// <inheritdoc/>
    public string Describe(string state) => state;

    /// <inheritdoc/>
    public bool TryApply(string state, Operation operation, out string next)
    {
        var isUnknown = operation.Outcome == Outcome.Unknown;
        switch (operation.Call)
        {
            case "write":
                next = operation.Argument;
                return true;
            case "read":
                next = state == UnknownValue && !isUnknown ? operation.Answer : state;
                return isUnknown || next == operation.Answer;
            default:
                throw new InvalidOperationException($"no such call: {operation.Call}");
        }
    }
}
