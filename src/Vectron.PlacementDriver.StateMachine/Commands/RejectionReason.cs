namespace Vectron.PlacementDriver.StateMachine.Commands;

/// <summary>Why the state machine rejected a command. Persisted by name: never rename a member.</summary>
public enum RejectionReason
{
    /// <summary>A value is invalid or out of range.</summary>
    InvalidArgument,

    /// <summary>The command names something that does not exist.</summary>
    NotFound,

    /// <summary>The name is already in use.</summary>
    AlreadyExists,

    /// <summary>The current state does not allow the command; the message says what is missing.</summary>
    FailedPrecondition,

    /// <summary>A limit of the cluster is reached.</summary>
    LimitReached,

    /// <summary>The state has changed since the command was planned.</summary>
    Outdated,
}
