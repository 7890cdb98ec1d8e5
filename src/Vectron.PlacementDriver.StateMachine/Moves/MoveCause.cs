namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Why a move was started, as far as later decisions about it depend on that. Persisted by name.</summary>
public enum MoveCause
{
    /// <summary>An operator chose the move.</summary>
    Operator,

    /// <summary>The shard had fewer replicas than its replication factor.</summary>
    MissingReplica,

    /// <summary>The source was draining.</summary>
    Drain,

    /// <summary>The collection's rules forbade the source.</summary>
    Rule,

    /// <summary>The source's disk was full.</summary>
    FullDisk,
}
