using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Explains why no move can fix a shard now, and what has to happen first.</summary>
internal static class WaitSentences
{
    /// <summary>Explains a wait in one or more sentences.</summary>
    public static string Of(PlacementSnapshot snapshot, Wait wait)
    {
        var (shard, id) = (wait.Shard, wait.WorkerId);
        return wait.Reason switch
        {
            WaitReason.Busy when !shard.Bootstrapped => ExplainLeaderless(snapshot, shard),
            WaitReason.Busy => MoveStartRule.FindObstacle(snapshot, shard) is { } obstacle ? Wording.AsSentence(obstacle) : "Another move comes first.",
            WaitReason.Limit => "Too many moves are in progress.",
            WaitReason.NoMajority => "Its members cannot change without a live majority. "
                + Wording.AsSentence($"start {Wording.Workers([.. shard.Replicas.Where(replica => !snapshot.IsLive(shard, replica))])} again"),
            WaitReason.NotDeadYet => ExplainMissingReplica(snapshot, shard, snapshot.Workers[id]),
            WaitReason.CutOff => Sentence.Of(
                $"Worker {id} sends no heartbeats, but worker {MoveObstacle.FindWitness(snapshot, id)} still sees it as a leader. Restore its connection to the driver, or stop it."),
            WaitReason.GracePeriod => Sentence.Of(
                $"It has only just regained its majority, so worker {id} gets time to return. ")
                + (FindFreezeOrPause(snapshot, SchedulingKind.Repair) ?? $"Repair starts in {TimeUntil(snapshot, GracePeriod.FindEnd(snapshot, shard, id))}."),
            WaitReason.NotIntact when id != 0 => Sentence.Of($"The dead replica on worker {id} must be replaced first."),
            WaitReason.NotIntact => $"It must have exactly {Wording.Count(shard.ReplicationFactor, "replica")} first.",
            WaitReason.NeedsOperator => "A replica hangs or may lack vectors, and the driver does not replace running replicas.",
            WaitReason.CopyKept => ExplainKeptReplica(snapshot, shard, id),
            WaitReason.NoTarget => RefusalSentences.Of(snapshot, wait),
            _ => "This kind of move cannot start until all driver nodes are upgraded.",
        };
    }

    /// <summary>Explains what a shard that has never had a leader is waiting for.</summary>
    public static string ExplainLeaderless(PlacementSnapshot snapshot, Shard shard) =>
        "Its members cannot change before it has elected a leader. "
        + Wording.AsSentence(ShardBootstrap.FindObstacle(snapshot, shard) ?? "most initial members are dead or never started it, so a new shard will replace it");

    /// <summary>Says that a freeze or a pause stops a kind of move; null if neither does.</summary>
    public static string? FindFreezeOrPause(PlacementSnapshot snapshot, SchedulingKind kind) =>
        snapshot.Freeze is not null ? "Nothing moves while the cluster is frozen."
        : snapshot.MaySchedule(kind) ? null
        : $"No move starts while an operator has paused {SchedulingName.Of(kind)}.";

    private static string ExplainMissingReplica(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var cause = Sentence.Of($"Worker {worker.Id} {(worker.IsServing ? "does not run it" : worker.Healthy ? "is restarting" : "is silent")}. ");
        if (CopyRule.IsKeptWhileSilent(snapshot, shard, worker.Id))
        {
            return cause + ExplainKeptReplica(snapshot, shard, worker.Id);
        }

        if (RefusalSentences.Find(snapshot, new Wait(WaitReason.NoTarget, shard, worker.Id)) is { } noTarget)
        {
            return $"{cause}If it does not return, its replica cannot be replaced. {noTarget}";
        }

        if (FindFreezeOrPause(snapshot, SchedulingKind.Repair) is { } freezeOrPause)
        {
            return cause + freezeOrPause;
        }

        var repairUnixMs = HealthOf.DeadFromUnixMs(snapshot, shard, worker);
        return cause + (repairUnixMs > snapshot.ClockUnixMs
                ? $"Unless it returns, repair starts in {TimeUntil(snapshot, repairUnixMs)}{(repairUnixMs == worker.MaintenanceUntilUnixMs ? ", when its maintenance ends" : "")}."
                : $"Repair starts once the driver's current leader has not heard from it for {Wording.Duration(snapshot.Settings.SilenceUntilDownMs)}.")
            + (worker.Healthy || worker.IsInMaintenance ? "" : Sentence.Of($" If it is gone for good, run vectron-pd worker disk-lost {worker.Id} to start the repair now."));
    }

    private static string ExplainKeptReplica(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        Sentence.Of($"The replica on worker {workerId} stays: {CopyRule.ExplainWhyKept(snapshot, shard, workerId)}.")
        + (snapshot.IsLive(shard, workerId)
            ? ""
            : Sentence.Of($" Start worker {workerId} again. If its disk is lost, run vectron-pd worker disk-lost {workerId}."));

    private static string TimeUntil(PlacementSnapshot snapshot, long unixMs) => Wording.Duration(Math.Max(unixMs - snapshot.ClockUnixMs, 1_000));
}
