namespace Vectron.PlacementDriver.Testing.History;

/// <summary>Models a single value that is written and read, such as a setting. The initial value is unknown.</summary>
/// <remarks>There are two operations. "write" sets the value and returns "written". "read" returns the value.</remarks>
public sealed class RegisterModel : IHistoryModel<string>
{
    private const string UnknownValue = "?";

    /// <inheritdoc/>
    public string InitialState => UnknownValue;

    /// <inheritdoc/>
    public bool IsRead(Operation operation) => operation.Name == "read";

    /// <inheritdoc/>
    public string Describe(string state) => state;

    /// <inheritdoc/>
    public bool TryApply(string state, Operation operation, out string next)
    {
        var isOutcomeUnknown = operation.Outcome == Outcome.Unknown;
        switch (operation.Name)
        {
            case "write":
                next = operation.Argument;
                return true;
            case "read":
                next = state == UnknownValue && !isOutcomeUnknown ? operation.Response : state;
                return isOutcomeUnknown || next == operation.Response;
            default:
                throw new InvalidOperationException($"unknown operation: {operation.Name}");
        }
    }
}
