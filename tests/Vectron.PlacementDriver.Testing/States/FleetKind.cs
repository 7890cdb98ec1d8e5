namespace Vectron.PlacementDriver.Testing.States;

/// <summary>What the workers of a fleet can do.</summary>
public enum FleetKind
{
    /// <summary>They announce nothing, but <c>trust_replicas</c> is set.</summary>
    Trusted,

    /// <summary>Their snapshots carry vectors.</summary>
    FullSnapshots,

    /// <summary>Their snapshots carry no vectors.</summary>
    Today,

    /// <summary>They report only shard leaders, and have no location.</summary>
    Basic,
}
