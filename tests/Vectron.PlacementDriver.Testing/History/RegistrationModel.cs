namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Models one worker, identified by its Raft address. The worker keeps the id from its first registration. A read
/// returns the worker's latest gRPC address and state.
/// </summary>
/// <remarks>
/// There are three operations. "register" takes a gRPC address, sets the state to joining, and returns the id. "beat"
/// is a heartbeat, which sets the state to ready. "show" returns "id grpc-address state", or "absent". The model
/// accepts any id for the first registration.
/// </remarks>
public sealed class RegistrationModel : IHistoryModel<string>
{
    private const string Absent = "absent";

    // A placeholder for the id if the response to the registration was lost.
    private const string AnyId = "?";

    /// <inheritdoc/>
    public string InitialState => Absent;

    /// <inheritdoc/>
    public bool IsRead(Operation operation) => operation.Name == "show";

    /// <inheritdoc/>
    public string Describe(string state) => state;

    /// <inheritdoc/>
    public bool TryApply(string state, Operation operation, out string next)
    {
        var isOutcomeUnknown = operation.Outcome == Outcome.Unknown;
        var stateFields = state == Absent ? [AnyId, string.Empty, string.Empty] : state.Split(' ');
        switch (operation.Name)
        {
            case "register":
                next = $"{(isOutcomeUnknown ? stateFields[0] : ResolveId(stateFields[0], operation.Response))} {operation.Argument} joining";
                return isOutcomeUnknown || IdMatches(stateFields[0], operation.Response);
            case "beat":
                next = state == Absent ? state : $"{stateFields[0]} {stateFields[1]} ready";
                return isOutcomeUnknown || state != Absent;
            case "show" when operation.Response == Absent || isOutcomeUnknown:
                next = state;
                return isOutcomeUnknown || state == Absent;
            case "show":
                var responseFields = operation.Response.Split(' ');
                next = state == Absent ? state : $"{ResolveId(stateFields[0], responseFields[0])} {stateFields[1]} {stateFields[2]}";
                return state != Absent && IdMatches(stateFields[0], responseFields[0]) && stateFields[1] == responseFields[1] && stateFields[2] == responseFields[2];
            default:
                throw new InvalidOperationException($"unknown operation: {operation.Name}");
        }
    }

    private static string ResolveId(string knownId, string reportedId) => knownId == AnyId ? reportedId : knownId;

    private static bool IdMatches(string knownId, string reportedId) => knownId == AnyId || knownId == reportedId;
}
