namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Whom a fault hits. Where a shard has nobody in that role, it hits another member.</summary>
internal enum Victim
{
    Source,

    /// <summary>The target of a move, or the leader of a split's first new shard.</summary>
    Target,
    Leader,
    OtherMember,

    /// <summary>All workers in the zone of one of the others.</summary>
    Zone,
    DriversLeader,
}
