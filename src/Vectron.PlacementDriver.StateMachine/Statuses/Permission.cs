namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>What a replica may be used for. <see cref="ReplicaPermissionTable"/> maps health to permissions.</summary>
[Flags]
public enum Permission
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>The replica counts towards the majority of its group.</summary>
    Vote = 1,

    /// <summary>The replica counts towards the replication factor.</summary>
    Redundancy = 2,

    /// <summary>The replica may be asked to become the shard's leader.</summary>
    Lead = 4,

    /// <summary>
    /// The replica appears in routes. If none of a shard's replicas has this permission, the route falls back to
    /// replicas without it.
    /// </summary>
    Route = 8,

    /// <summary>
    /// The replica is a preferred candidate for removal. <see cref="Copies.CopyRules"/> may still keep it to protect
    /// data.
    /// </summary>
    Remove = 16,
}
