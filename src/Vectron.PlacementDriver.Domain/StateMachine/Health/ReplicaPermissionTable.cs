using static Vectron.PlacementDriver.Domain.Health.Permission;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Maps health to permissions. A replica may be used for something only if both its <see cref="ReplicaHealth"/> and its
/// <see cref="CopyHealth"/> allow that. <see cref="Remove"/> does not need both: a dead replica is a candidate for
/// removal even if its copy is complete.
/// </summary>
public static class ReplicaPermissionTable
{
    /// <summary>Whether a replica with this health has the given permission.</summary>
    public static bool Allows(this ReplicaHealth health, Permission permission)
    {
        var granted = health switch
        {
            ReplicaHealth.Live => Vote | Redundancy | Lead | Route,
            ReplicaHealth.CatchingUp => Vote,
            ReplicaHealth.Hung => Vote,
            ReplicaHealth.Stopped => None,
            ReplicaHealth.Silent => None,
            _ => Remove, // Dead.
        };
        return (permission & granted) == permission;
    }

    /// <summary>Whether a replica whose copy has this health has the given permission.</summary>
    public static bool Allows(this CopyHealth health, Permission permission)
    {
        var granted = health switch
        {
            CopyHealth.Complete => Vote | Redundancy | Lead | Route,
            _ => Vote | Remove, // Unverified or Incomplete.
        };
        return (permission & granted) == permission;
    }
}
