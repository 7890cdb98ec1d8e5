using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Recognizes the refusals of a heartbeat that an operator has asked for.</summary>
/// <remarks>
/// Only the reason tells them from a lost registration, because the worker list lacks the worker either way.
/// </remarks>
internal static class HeartbeatRefusal
{
    /// <summary>Whether an operator has removed the worker, or has declared its disk lost.</summary>
    public static bool IsOnPurpose(HeartbeatResponse response) =>
        HasReason(response, "was removed by an operator") || IsForLostDisk(response);

    /// <summary>Whether the worker's id is retired, because its disk counts as lost.</summary>
    public static bool IsForLostDisk(HeartbeatResponse response) => HasReason(response, "its id is retired");

    private static bool HasReason(HeartbeatResponse response, string reason) =>
        !response.Ok && response.Message.Contains(reason, StringComparison.Ordinal);
}
