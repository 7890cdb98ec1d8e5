using static Vectron.PlacementDriver.Domain.Health.Permission;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Maps health to permissions. A replica has a permission only if both its <see cref="ReplicaHealth"/> and its
/// <see cref="CopyHealth"/> grant that permission.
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
