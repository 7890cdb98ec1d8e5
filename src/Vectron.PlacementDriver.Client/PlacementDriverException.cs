using Grpc.Core;

namespace Vectron.PlacementDriver.Client;

/// <summary>
/// The exception that is thrown when the placement driver refuses a call, or when no node responds in time.
/// </summary>
public sealed class PlacementDriverException : Exception
{
    internal PlacementDriverException(string message, StatusCode statusCode, string detail, Exception? inner = null)
        : base(message, inner)
    {
        StatusCode = statusCode;
        Detail = detail;
    }

    /// <summary>
    /// The status of the last attempt. UNAVAILABLE, INTERNAL and DEADLINE_EXCEEDED mean that the client kept retrying
    /// until the call timed out. Any other status means that the driver refused the call.
    /// </summary>
    public StatusCode StatusCode { get; }

    /// <summary>The driver's own message, without the client's additions.</summary>
    public string Detail { get; }

    /// <summary>The address of the last node that failed; empty if no node was called.</summary>
    public string Node { get; internal init; } = "";

    /// <summary>How many times the call was sent.</summary>
    public int Attempts { get; internal init; }

    /// <summary>Builds the message from a summary, the status and the detail. The detail may be empty.</summary>
    internal static string FormatMessage(string summary, StatusCode status, string detail) =>
        detail.Length == 0 ? $"{summary}: {status}" : $"{summary}: {status}: {detail}";

    /// <summary>Whether the call was a write that may have been applied even though no response was received.</summary>
    public bool MayHaveHappened { get; internal init; }
}
