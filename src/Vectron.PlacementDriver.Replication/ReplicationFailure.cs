namespace Vectron.PlacementDriver.Replication;

/// <summary>What a failed proposal or read means for its caller.</summary>
public enum ReplicationFailure
{
    /// <summary>
    /// There is no leader or quorum, or this node is stopping. Nothing was written, so it is safe to retry.
    /// </summary>
    Unavailable,

    /// <summary>Leadership was lost during the write, which may or may not have been committed.</summary>
    OutcomeUnknown,

    /// <summary>The queue of waiting proposals is full: nothing was written.</summary>
    Overloaded,
}
