namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The role of a caller, which determines its permissions. Access rules combine several roles as flags.
/// </summary>
[Flags]
internal enum Role
{
    /// <summary>No role.</summary>
    None = 0,

    /// <summary>A worker or a reranker. It may act only for itself.</summary>
    Worker = 1,

    /// <summary>A gateway. It may read the state, and create and delete collections for its users.</summary>
    Gateway = 2,

    /// <summary>A person or tool that runs the cluster.</summary>
    Operator = 4,

    /// <summary>Another node of this cluster.</summary>
    Peer = 8,

    /// <summary>Any caller, including anonymous ones.</summary>
    Anyone = 16,

    /// <summary>A person or tool that reads the cluster's status, page and metrics, and changes nothing.</summary>
    Viewer = 32,

    /// <summary>A viewer that also records the results of scrubs.</summary>
    Scrubber = 64,

    /// <summary>A viewer that also creates, changes, protects and deletes collections.</summary>
    TenantAdmin = 128,

    /// <summary>A viewer that also takes backups.</summary>
    Backup = 256,
}
