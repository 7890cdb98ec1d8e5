namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Models one worker, identified by its Raft address. The worker keeps its first id, and reads show its latest gRPC
/// address and state.
/// </summary>
/// <remarks>
/// register(grpc address) → the id; beat() → ok; show() → "id grpc-address state", or absent. A registration sets the
/// state to joining, and a heartbeat sets it to ready. The first id may have any value.
/// </remarks>
public sealed class RegistrationModel : IHistoryModel<string>
{
    private const string Absent = "absent";

    // Stands for the id from a registration whose answer was lost.
    private const string AnyId = "?";

    /// <inheritdoc/>
    public string Initial => Absent;

    /// <inheritdoc/>
    public bool IsRead(Operation operation) => operation.Call == "show";

    /// <inheritdoc/>
    public string Describe(string state) => state;

    /// <inheritdoc/>
    public bool TryApply(string state, Operation operation, out string next)
    {
        var isUnknown = operation.Outcome == Outcome.Unknown;
        var parts = state == Absent ? [AnyId, string.Empty, string.Empty] : state.Split(' ');
        switch (operation.Call)
        {
            case "register":
                next = $"{(isUnknown ? parts[0] : ResolveId(parts[0], operation.Answer))} {operation.Argument} joining";
                return isUnknown || IdMatches(parts[0], operation.Answer);
            case "beat":
                next = state == Absent ? state : $"{parts[0]} {parts[1]} ready";
                return isUnknown || state != Absent;
            case "show" when operation.Answer == Absent || isUnknown:
                next = state;
                return isUnknown || state == Absent;
            case "show":
                var shown = operation.Answer.Split(' ');
                next = state == Absent ? state : $"{ResolveId(parts[0], shown[0])} {parts[1]} {parts[2]}";
                return state != Absent && IdMatches(parts[0], shown[0]) && parts[1] == shown[1] && parts[2] == shown[2];
            default:
                throw new InvalidOperationException($"no such call: {operation.Call}");
        }
    }

    private static string ResolveId(string known, string reported) => known == AnyId ? reported : known;

    private static bool IdMatches(string known, string reported) => known == AnyId || known == reported;
}
