using Vectron.PlacementDriver.Domain.Copies;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// The display name of each status. The API, the command line, the web page and the logs all use these names.
/// </summary>
public static class HealthNames
{
    /// <summary>The display name of a worker's health.</summary>
    public static string Of(WorkerHealth health) => health switch
    {
        WorkerHealth.Up => "up",
        WorkerHealth.Joining => "joining",
        WorkerHealth.Impaired => "impaired",
        WorkerHealth.Silent => "silent",
        WorkerHealth.Down => "down",
        _ => "retired",
    };

    /// <summary>The display name of a replica's health.</summary>
    public static string Of(ReplicaHealth health) => health switch
    {
        ReplicaHealth.Live => "live",
        ReplicaHealth.CatchingUp => "catching up",
        ReplicaHealth.Hung => "hung",
        ReplicaHealth.Stopped => "stopped",
        ReplicaHealth.Silent => "silent",
        _ => "dead",
    };

    /// <summary>The display name of a replica's status: its health, or "behind" for a live one that lags.</summary>
    public static string OfReplica(in Replica replica) =>
        replica is { Health: ReplicaHealth.Live, IsBehind: true } ? "behind" : Of(replica.Health);

    /// <summary>The display name of a copy's health.</summary>
    public static string Of(CopyHealth health) => health switch
    {
        CopyHealth.Complete => "complete",
        CopyHealth.Unverified => "unverified",
        _ => "incomplete",
    };

    /// <summary>The display name of a copy's reason; empty for none.</summary>
    public static string Of(CopyReason reason) => reason switch
    {
        CopyReason.Doubt => "doubt",
        CopyReason.Late => "late",
        CopyReason.Gap => "gap",
        CopyReason.Stale => "stale",
        CopyReason.Lacking => "lacking",
        _ => "",
    };

    /// <summary>The display name of a shard's health.</summary>
    public static string Of(ShardHealth health) => health switch
    {
        ShardHealth.Full => "full",
        ShardHealth.Reduced => "reduced",
        ShardHealth.NoMajority => "no majority",
        _ => "none",
    };

    /// <summary>The display name of a severity.</summary>
    public static string Of(Severity severity) => severity == Severity.Error ? "error" : "warning";
}
