namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Where the repair of a shard stands. The protocol uses the same numbers.</summary>
public enum RepairState
{
    /// <summary>No copy is marked, and no repair is under way.</summary>
    None,

    /// <summary>The driver goes on by itself.</summary>
    UnderWay,

    /// <summary>The driver goes on after a scrub.</summary>
    AwaitsScrub,

    /// <summary>An operator must ask for the repair, or make it possible.</summary>
    NeedsOperator,
}
