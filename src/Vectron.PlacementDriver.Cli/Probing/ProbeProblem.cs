namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>Why a read of <c>doctor --probe</c> failed. A problem is listed before those that it can cause.</summary>
internal enum ProbeProblem
{
    /// <summary>The name servers were silent or reported an error for the worker's host name.</summary>
    UnansweredLookup,

    /// <summary>The worker's host name cannot be resolved.</summary>
    UnknownHost,

    /// <summary>The worker's host refuses the connection.</summary>
    ClosedPort,

    /// <summary>The attempt to connect timed out.</summary>
    ConnectTimeout,

    /// <summary>No connection came about for another reason, such as a missing route.</summary>
    NoConnection,

    /// <summary>The connection was accepted, but it was closed or spoke another protocol.</summary>
    BrokenConnection,

    /// <summary>A server answered in a way that this worker never does.</summary>
    OtherProgram,

    /// <summary>The lease has run out on the worker's clock.</summary>
    ExpiredLease,

    /// <summary>The worker does not know the shard at the route's epoch.</summary>
    RefusedEpoch,

    /// <summary>Like <see cref="NoAnswer"/>, but another replica of the shard answered.</summary>
    Hang,

    /// <summary>The connection was accepted, but the read timed out, here or in the worker.</summary>
    NoAnswer,

    /// <summary>The worker answered with an error, such as that the shard is not ready.</summary>
    FailedRead,
}
