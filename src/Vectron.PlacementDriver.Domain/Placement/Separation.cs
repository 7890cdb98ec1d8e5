namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>How far a replica is from the other replicas of its shard, farthest first.</summary>
internal enum Separation
{
    /// <summary>The replica has a zone to itself.</summary>
    Zone,

    /// <summary>The replica has a rack to itself.</summary>
    Rack,

    /// <summary>The replica only has a worker to itself.</summary>
    Worker,
}
