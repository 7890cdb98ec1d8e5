namespace Vectron.PlacementDriver.Health;

/// <summary>
/// The words for statuses that a node sends and the command line reads. Scripts match them, so they never change.
/// docs/reference/health.md explains them.
/// </summary>
public static class StatusWords
{
    // A worker's health.
    public const string WorkerUp = "up";
    public const string WorkerJoining = "joining";
    public const string WorkerImpaired = "impaired";
    public const string WorkerSilent = "silent";
    public const string WorkerDown = "down";
    public const string WorkerRetired = "retired";

    // A worker's older field "state", which mixes its health with an operator's choices.
    public const string StateReady = "ready";
    public const string StateJoining = WorkerJoining;
    public const string StateDraining = "draining";
    public const string StateInMaintenance = "in maintenance";
    public const string StateDown = WorkerDown;
    public const string StateRetired = WorkerRetired;

    // A replica's status.
    public const string ReplicaLive = "live";
    public const string ReplicaBehind = "behind";
    public const string ReplicaCatchingUp = "catching up";
    public const string ReplicaHung = "hung";
    public const string ReplicaStopped = "stopped";
    public const string ReplicaSilent = "silent";
    public const string ReplicaDead = "dead";

    // A copy's health.
    public const string CopyComplete = "complete";
    public const string CopyUnverified = "unverified";
    public const string CopyIncomplete = "incomplete";

    // Why a copy is not proven.
    public const string ReasonDoubt = "doubt";
    public const string ReasonLate = "late";
    public const string ReasonGap = "gap";
    public const string ReasonStale = "stale";
    public const string ReasonLacking = "lacking";

    // A shard's status.
    public const string ShardFull = "full";
    public const string ShardReduced = "reduced";
    public const string ShardNoMajority = "no majority";
    public const string ShardNone = "none";
    public const string ShardForming = "forming";
    public const string ShardRetiring = "retiring";
}
