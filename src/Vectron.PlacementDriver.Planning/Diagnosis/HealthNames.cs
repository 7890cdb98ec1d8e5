using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>
/// The display name of each status. The API, the command line, the web page and the logs all use these names.
/// </summary>
public static class HealthNames
{
    /// <summary>The display name of a worker's health.</summary>
    public static string Of(WorkerHealth health) => health switch
    {
        WorkerHealth.Up => StatusWords.WorkerUp,
        WorkerHealth.Joining => StatusWords.WorkerJoining,
        WorkerHealth.Impaired => StatusWords.WorkerImpaired,
        WorkerHealth.Silent => StatusWords.WorkerSilent,
        WorkerHealth.Down => StatusWords.WorkerDown,
        _ => StatusWords.WorkerRetired,
    };

    /// <summary>The display name of a replica's health.</summary>
    public static string Of(ReplicaHealth health) => health switch
    {
        ReplicaHealth.Live => StatusWords.ReplicaLive,
        ReplicaHealth.CatchingUp => StatusWords.ReplicaCatchingUp,
        ReplicaHealth.Hung => StatusWords.ReplicaHung,
        ReplicaHealth.Stopped => StatusWords.ReplicaStopped,
        ReplicaHealth.Silent => StatusWords.ReplicaSilent,
        _ => StatusWords.ReplicaDead,
    };

    /// <summary>The display name of a replica's status: its health, or "behind" for a live one that lags.</summary>
    public static string OfReplica(in Replica replica) =>
        replica is { Health: ReplicaHealth.Live, IsBehind: true } ? StatusWords.ReplicaBehind : Of(replica.Health);

    /// <summary>The display name of a copy's health.</summary>
    public static string Of(CopyHealth health) => health switch
    {
        CopyHealth.Credible => StatusWords.CopyComplete,
        CopyHealth.Unverified => StatusWords.CopyUnverified,
        _ => StatusWords.CopyIncomplete,
    };

    /// <summary>The display name of a copy's reason; empty for none.</summary>
    public static string Of(CopyReason reason) => reason switch
    {
        CopyReason.Doubt => StatusWords.ReasonDoubt,
        CopyReason.Late => StatusWords.ReasonLate,
        CopyReason.Gap => StatusWords.ReasonGap,
        CopyReason.Stale => StatusWords.ReasonStale,
        CopyReason.Lacking => StatusWords.ReasonLacking,
        _ => "",
    };

    /// <summary>The display name of a shard's health.</summary>
    public static string Of(ShardHealth health) => health switch
    {
        ShardHealth.Full => StatusWords.ShardFull,
        ShardHealth.Reduced => StatusWords.ShardReduced,
        ShardHealth.NoMajority => StatusWords.ShardNoMajority,
        _ => StatusWords.ShardNone,
    };

    /// <summary>The display name of a severity.</summary>
    public static string Of(Severity severity) => severity == Severity.Error ? "error" : "warning";
}
