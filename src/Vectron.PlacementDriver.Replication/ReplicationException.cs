namespace Vectron.PlacementDriver.Replication;

/// <summary>A proposal or a read that could not be served.</summary>
/// <param name="kind">What the failure means for the caller.</param>
/// <param name="message">A message that explains the failure and what to do about it.</param>
/// <param name="cause">The underlying failure.</param>
public sealed class ReplicationException(ReplicationFailure kind, string message, Exception? cause = null)
    : Exception(message, cause)
{
    /// <summary>What the failure means for the caller.</summary>
    public ReplicationFailure Kind { get; } = kind;
}
