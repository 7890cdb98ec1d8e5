using static Vectron.PlacementDriver.Domain.Health.Permission;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>What each status allows. A replica counts, leads or gets requests only if its health and its copy both allow it.</summary>
public static class HealthTable
{
    /// <summary>Whether a replica with this health may be used for something.</summary>
    public static bool Allows(this ReplicaHealth health, Permission use) => (use & health switch
    {
        ReplicaHealth.Live => Vote | Redundancy | Lead | Route,
        ReplicaHealth.CatchingUp => Vote,
        ReplicaHealth.Hung => Vote,
        ReplicaHealth.Stopped => None,
        ReplicaHealth.Silent => None,
        _ => Remove,
    }) == use;

    /// <summary>Whether a replica with such a copy may be used for something.</summary>
    public static bool Allows(this CopyHealth health, Permission use) => (use & health switch
    {
        CopyHealth.Complete => Vote | Redundancy | Lead | Route,
        CopyHealth.Restarted => Vote | Redundancy | Lead | Remove,
        CopyHealth.Unverified => Vote | Remove,
        _ => Vote | Remove,
    }) == use;
}
