namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>What a history entry is about. Persisted by name: never rename a member.</summary>
public enum HistorySubject
{
    /// <summary>A worker registered, changed its state or left.</summary>
    Worker,

    /// <summary>A collection was created, changed or deleted.</summary>
    Collection,

    /// <summary>A replica moved, or a shard changed.</summary>
    Move,

    /// <summary>Automatic scheduling was paused or resumed.</summary>
    Scheduling,

    /// <summary>The cluster as a whole.</summary>
    Cluster,

    /// <summary>Shards lost their majority or their last route, or regained it. From feature level 13 on.</summary>
    Outage,

    /// <summary>The cluster's settings were changed. From feature level 13 on.</summary>
    Settings,
}
