using static Vectron.PlacementDriver.StateMachine.Statuses.Permission;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>
/// Maps health to permissions. There is one table for <see cref="ReplicaHealth"/> and one for <see cref="CopyHealth"/>.
/// A replica may be used for something only if both tables allow it, so a caller may have to ask both.
/// </summary>
/// <remarks>
/// <see cref="Remove"/> is not a use. It names the replicas that should preferably be removed, and one table is enough
/// for that. A move can also remove a replica without it.
/// </remarks>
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
            CopyHealth.Credible => Vote | Redundancy | Lead | Route,
            _ => Vote | Remove, // Unverified or Incomplete.
        };
        return (permission & granted) == permission;
    }
}
