namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The faults that can be injected into the driver.</summary>
internal enum DriverFault
{
    /// <summary>The leader is killed. No node serves until a new leader is elected.</summary>
    LeaderKilled,

    /// <summary>A backup of the driver's state is taken.</summary>
    Backup,

    /// <summary>
    /// All nodes are down for a while. Then the last backup is restored into a new cluster, which starts frozen.
    /// </summary>
    Restore,

    /// <summary>
    /// The state is replaced by the last backup, and the driver does not know that it was restored. The replaced state
    /// becomes the last backup, as the nodes' scheduled backups would keep it.
    /// </summary>
    SilentRestore,

    /// <summary>An operator unfreezes the cluster as soon as that is possible without force.</summary>
    LeaveFreeze,

    /// <summary>An operator freezes the cluster.</summary>
    Freeze,

    /// <summary>An operator unfreezes the cluster by force, as after a restore while all workers were down.</summary>
    ForceLeaveFreeze,
}
