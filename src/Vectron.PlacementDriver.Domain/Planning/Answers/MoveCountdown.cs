using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Tells operators how long it will take until a waiting move starts.</summary>
internal static class MoveCountdown
{
    private const long MinShownMs = 1_000;

    /// <summary>Formats the time that remains until a move of any kind can start.</summary>
    public static string Format(PlacementSnapshot snapshot, long dueUnixMs)
    {
        var startUnixMs = dueUnixMs;
        if (IsElectionTimeKnown(snapshot))
        {
            // A new leader of the driver starts no move until it has had time to notice silent workers.
            var firstMoveUnixMs = snapshot.LeaderSinceUnixMs + snapshot.Settings.UnhealthyAfterMs;
            startUnixMs = Math.Max(dueUnixMs, firstMoveUnixMs);
        }

        var remainingMs = startUnixMs - snapshot.ClockUnixMs;
        return Wording.FormatDuration(Math.Max(remainingMs, MinShownMs));
    }

    /// <summary>Says when a worker's missing replica will be replaced. In the sentence, "it" is the worker.</summary>
    public static string DescribeRepairStart(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var countsAsDeadUnixMs = snapshot.GetReplica(shard, worker).DeathDeadlineUnixMs;
        var dueUnixMs = countsAsDeadUnixMs;
        if (!worker.IsServing && IsElectionTimeKnown(snapshot))
        {
            // The worker must first be marked down, and a new leader counts its silence only from the election. Format
            // allows only for the time until a silent worker is unhealthy.
            var earliestDownUnixMs = snapshot.LeaderSinceUnixMs + snapshot.Settings.EffectiveDownAfterMs;
            dueUnixMs = Math.Max(countsAsDeadUnixMs, earliestDownUnixMs);
        }

        var isOverdue = dueUnixMs <= snapshot.ClockUnixMs;
        if (isOverdue)
        {
            // No countdown is left to show, so state the rule instead.
            var silence = Wording.FormatDuration(snapshot.Settings.EffectiveDownAfterMs);
            return $"Repair starts once the driver's current leader has not heard from it for {silence}.";
        }

        var countdown = $"Unless it returns, repair starts in {Format(snapshot, dueUnixMs)}";
        var isDelayedByElection = dueUnixMs > countsAsDeadUnixMs;
        if (isDelayedByElection)
        {
            return $"{countdown}, because the driver's new leader began the wait anew.";
        }

        // A replica does not count as dead before its worker's maintenance ends.
        var waitsForMaintenance = dueUnixMs == worker.MaintenanceUntilUnixMs;
        return waitsForMaintenance ? $"{countdown}, when its maintenance ends." : $"{countdown}.";
    }

    private static bool IsElectionTimeKnown(PlacementSnapshot snapshot) => snapshot.LeaderSinceUnixMs != 0;
}
