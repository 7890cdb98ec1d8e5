namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>What a replica may be used for. <see cref="HealthTable"/> grants these by status.</summary>
[Flags]
public enum Permission
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>It counts towards the majority of its group.</summary>
    Vote = 1,

    /// <summary>It counts towards the replication factor.</summary>
    Redundancy = 2,

    /// <summary>It may be asked to take the leadership.</summary>
    Lead = 4,

    /// <summary>Gateways are sent to it. Other replicas are in a route only if the shard has no such replica.</summary>
    Route = 8,

    /// <summary>It is the first to be removed. <see cref="Placement.CopyRule"/> may still keep it to protect data.</summary>
    Remove = 16,
}
