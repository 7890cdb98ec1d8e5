using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Tells operators how long it will take until a waiting move starts.</summary>
internal static class MoveCountdown
{
    private const long MinShownMs = 1_000;

    /// <summary>Formats the time until a move can start. A recent election may delay it beyond its due time.</summary>
    public static string FormatTimeUntilStart(PlacementSnapshot snapshot, long dueUnixMs) =>
        Wording.FormatDuration(GetMsUntilStart(snapshot, dueUnixMs));

    /// <summary>Formats the time until a silent worker counts as down; null if that is already due.</summary>
    public static string? FormatTimeUntilDown(PlacementSnapshot snapshot, Worker worker)
    {
        var waitMs = DownTimeout.GetMs(snapshot, worker);
        var dueUnixMs = Math.Max(worker.LastHeartbeatUnixMs + waitMs, worker.MaintenanceUntilUnixMs);
        var remainingMs = NotBeforeElectionPlus(waitMs, snapshot, dueUnixMs) - snapshot.ClockUnixMs;
        return remainingMs < MinShownMs ? null : Wording.FormatDuration(remainingMs);
    }

    /// <summary>Says when a worker's missing replica will be replaced. In the sentence, "it" is the worker.</summary>
    public static string DescribeRepairStart(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var replica = snapshot.GetReplica(shard, worker);
        var countsAsDeadUnixMs = replica.DeathDeadlineUnixMs;

        // A silent worker must first be marked down, and a new leader counts the silence only from its election.
        var dueUnixMs = worker.IsServing
            ? countsAsDeadUnixMs
            : NotBeforeElectionPlus(DownTimeout.GetMs(snapshot, worker), snapshot, countsAsDeadUnixMs);

        if (KeepsRestarting(replica, worker) && replica.LatestDeathUnixMs > dueUnixMs)
        {
            var limit = Wording.FormatTimeLimit(GetMsUntilStart(snapshot, replica.LatestDeathUnixMs));
            return $"Unless it runs the shard again, repair starts in {limit} at the latest.";
        }

        var isOverdue = dueUnixMs <= snapshot.ClockUnixMs;
        if (isOverdue)
        {
            // No countdown is left to show, so state the rule instead.
            var silence = Wording.FormatDuration(DownTimeout.GetMs(snapshot, worker));
            return $"Repair starts once the driver's current leader has not heard from it for {silence}.";
        }

        var countdown = $"Unless it returns, repair starts in {FormatTimeUntilStart(snapshot, dueUnixMs)}";
        var isSilenceCountedAnew = dueUnixMs > countsAsDeadUnixMs;
        if (isSilenceCountedAnew)
        {
            return $"{countdown}, because the driver's new leader began the wait anew.";
        }

        // A replica does not count as dead before its worker's maintenance ends.
        var waitsForMaintenance = dueUnixMs == worker.MaintenanceUntilUnixMs;
        return waitsForMaintenance ? $"{countdown}, when its maintenance ends." : $"{countdown}.";
    }

    // Each restart of such a worker would put off an ordinary countdown.
    private static bool KeepsRestarting(in Replica replica, Worker worker) =>
        replica.IsStopped
        && (worker.RegisteredUnixMs > replica.StoppedSinceUnixMs || worker.IsUnstableAt(replica.State.ClockUnixMs));

    private static long GetMsUntilStart(PlacementSnapshot snapshot, long dueUnixMs)
    {
        // A new leader of the driver starts no move until it has had time to notice silent workers.
        var startUnixMs = NotBeforeElectionPlus(snapshot.Settings.UnhealthyAfterMs, snapshot, dueUnixMs);
        return Math.Max(startUnixMs - snapshot.ClockUnixMs, MinShownMs);
    }

    // Returns the given time, or the end of a wait that began with the last election, whichever is later.
    private static long NotBeforeElectionPlus(long waitMs, PlacementSnapshot snapshot, long unixMs)
    {
        var isElectionTimeKnown = snapshot.LeaderSinceUnixMs != 0;
        return isElectionTimeKnown ? Math.Max(unixMs, snapshot.LeaderSinceUnixMs + waitMs) : unixMs;
    }
}
