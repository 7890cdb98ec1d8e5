using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Explains why no move can fix a shard now, and what has to happen first.</summary>
internal static class WaitExplainer
{
    /// <summary>Explains, in one or more sentences, why a shard is waiting.</summary>
    public static string Explain(PlacementSnapshot snapshot, Wait wait)
    {
        var (shard, id) = (wait.Shard, wait.WorkerId);
        return wait.Reason switch
        {
            WaitReason.Busy when !shard.Bootstrapped => ExplainLeaderless(snapshot, shard),
            WaitReason.Busy => MoveStartRule.FindObstacle(snapshot, shard) is { } obstacle ? Wording.ToSentence(obstacle) : "Another move comes first.",
            WaitReason.Limit => "Too many moves are in progress.",
            WaitReason.NoMajority => "Its members cannot change without a live majority. "
                + Wording.ToSentence($"start {Wording.FormatWorkers([.. shard.Replicas.Where(replica => !snapshot.IsLive(shard, replica))])} again"),
            WaitReason.NotDeadYet => ExplainMissingReplica(snapshot, shard, snapshot.Workers[id]),
            WaitReason.CutOff => InvariantText.Of(
                $"Worker {id} sends no heartbeats, but worker {MoveObstacle.FindLivenessWitness(snapshot, id)} still sees it as a shard's leader. Either reconnect worker {id} to the driver or stop it."),
            WaitReason.GracePeriod => InvariantText.Of(
                $"It has only just regained its majority, so worker {id} gets time to return. ")
                + (DescribeFreezeOrPause(snapshot, SchedulingKind.Repair) ?? $"Repair starts in {FormatTimeUntil(snapshot, GracePeriod.FindEndUnixMs(snapshot, shard, id))}."),
            WaitReason.NotIntact when id != 0 => InvariantText.Of($"The dead replica on worker {id} must be replaced first."),
            WaitReason.NotIntact => $"It must have exactly {Plural.Of(shard.ReplicationFactor, "replica")} first.",
            WaitReason.NeedsOperator => "A replica is hung or may lack vectors, and the driver does not replace running replicas.",
            WaitReason.CopyKept => ExplainKeptReplica(snapshot, shard, id),
            WaitReason.WorkerChanged => InvariantText.Of($"Worker {id} has just changed its location or size, which may be a mistake. ")
                + $"The move starts in {FormatTimeUntil(snapshot, snapshot.Workers[id].LastChange!.GetHoldEndUnixMs(snapshot))}.",
            WaitReason.SecondVoterAlone => Wording.ToSentence(MessageCode.SecondVoterAlone.With(shard.Id)) + " "
                + Wording.ToSentence(new ReplicaAdvice(snapshot).ForNewReplicas([shard.Id], "start one more worker")),
            WaitReason.NoTarget => RefusalExplainer.Explain(snapshot, wait),
            _ => "This kind of move cannot start until all driver nodes are upgraded.",
        };
    }

    /// <summary>Explains why a shard is waiting, in the case where it has never had a leader.</summary>
    public static string ExplainLeaderless(PlacementSnapshot snapshot, Shard shard) =>
        "Its members cannot change before it has elected a leader. "
        + Wording.ToSentence(ShardBootstrap.FindObstacle(snapshot, shard) ?? "most initial members are dead or have never started this shard, so it will be replaced by a new shard");

    /// <summary>Describes the freeze or pause that blocks a kind of move; null if there is none.</summary>
    public static string? DescribeFreezeOrPause(PlacementSnapshot snapshot, SchedulingKind kind)
    {
        if (snapshot.Freeze is not null)
        {
            return "Nothing moves while the cluster is frozen.";
        }

        return snapshot.MaySchedule(kind)
            ? null
            : $"No move starts because an operator has paused {SchedulingKindName.Of(kind)}.";
    }

    private static string ExplainMissingReplica(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var status = worker switch
        {
            { IsServing: true } => "is not running this shard",
            { Healthy: true } => "is restarting",
            _ => "is silent",
        };
        var cause = InvariantText.Of($"Worker {worker.Id} {status}. ");
        if (CopyRule.IsKeptWhileSilent(snapshot, shard, worker.Id))
        {
            return cause + ExplainKeptReplica(snapshot, shard, worker.Id);
        }

        if (RefusalExplainer.ExplainIfNoEligibleWorker(snapshot, new Wait(WaitReason.NoTarget, shard, worker.Id)) is { } noTarget)
        {
            return $"{cause}If it does not return, its replica cannot be replaced. {noTarget}";
        }

        if (DescribeFreezeOrPause(snapshot, SchedulingKind.Repair) is { } freezeOrPause)
        {
            return cause + freezeOrPause;
        }

        var explanation = cause + DescribeRepairStart(snapshot, shard, worker);
        if (worker.Healthy || worker.IsInMaintenance)
        {
            return explanation;
        }

        var command = InvariantText.Of($"'vectron-pd worker disk-lost {worker.Id}'");
        return $"{explanation} If it is gone for good, run {command} to start the repair now.";
    }

    private static string DescribeRepairStart(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        // A new leader counts a worker's silence from its election, see LivenessCheck.
        var deathUnixMs = snapshot.GetReplica(shard, worker).DeathDeadlineUnixMs;
        var repairUnixMs = worker.IsServing ? deathUnixMs : DelayForNewLeader(snapshot, deathUnixMs, snapshot.Settings.EffectiveDownAfterMs);
        if (repairUnixMs <= snapshot.ClockUnixMs)
        {
            var silence = Wording.FormatDuration(snapshot.Settings.EffectiveDownAfterMs);
            return $"Repair starts once the driver's current leader has not heard from it for {silence}.";
        }

        var start = $"Unless it returns, repair starts in {FormatTimeUntil(snapshot, repairUnixMs)}";
        if (repairUnixMs > deathUnixMs)
        {
            return $"{start}, because the driver's new leader began the wait anew.";
        }

        return repairUnixMs == worker.MaintenanceUntilUnixMs ? $"{start}, when its maintenance ends." : $"{start}.";
    }

    private static string ExplainKeptReplica(PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        var reason = CopyRule.ExplainWhyKept(snapshot, shard, workerId);
        var explanation = InvariantText.Of($"The replica on worker {workerId} stays: {reason}.");
        if (snapshot.IsLive(shard, workerId))
        {
            return explanation;
        }

        // The text of CopyUnproven already says that a new replica might be empty.
        var caveat = reason.Code == MessageCode.CopyUnproven ? "" : ", but its replacement might be empty";
        return InvariantText.Of($"{explanation} Start worker {workerId} again. ")
            + InvariantText.Of($"If its disk is lost, run 'vectron-pd worker disk-lost {workerId}'{caveat}.");
    }

    // A new leader starts no move until it has had time to notice silent workers.
    private static string FormatTimeUntil(PlacementSnapshot snapshot, long unixMs) =>
        Wording.FormatDuration(Math.Max(DelayForNewLeader(snapshot, unixMs, snapshot.Settings.UnhealthyAfterMs) - snapshot.ClockUnixMs, 1_000));

    // Postpones a time until the driver's leader has led for waitMs. LeaderSinceUnixMs is 0 if it is not known.
    private static long DelayForNewLeader(PlacementSnapshot snapshot, long unixMs, long waitMs) =>
        snapshot.LeaderSinceUnixMs == 0 ? unixMs : Math.Max(unixMs, snapshot.LeaderSinceUnixMs + waitMs);
}
