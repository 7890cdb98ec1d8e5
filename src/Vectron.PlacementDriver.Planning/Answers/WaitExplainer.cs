using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Explains why no move can fix a shard now, and what has to happen first.</summary>
/// <remarks>A text that begins with "It" or "Its" speaks of the shard.</remarks>
internal static class WaitExplainer
{
    /// <summary>Explains, in one or more sentences, why a shard is waiting.</summary>
    public static AdviceText Explain(PlacementSnapshot snapshot, Wait wait)
    {
        var shard = wait.Shard;
        var workerId = wait.WorkerId;
        return wait.Reason switch
        {
            WaitReason.Busy => ExplainBusy(snapshot, shard),
            WaitReason.Limit => "Too many moves are in progress.",
            WaitReason.NoMajority => ExplainNoMajority(snapshot, shard),
            WaitReason.NotDeadYet => ExplainMissingReplica(snapshot, shard, snapshot.Workers[workerId]),
            WaitReason.CutOff => ExplainCutOff(snapshot, workerId),
            WaitReason.GracePeriod => ExplainGracePeriod(snapshot, shard, workerId),
            WaitReason.NotIntact => ExplainNotIntact(shard, workerId),
            WaitReason.NeedsOperator => ExplainRunningReplica(snapshot, shard),
            WaitReason.Repair or WaitReason.Disputed or WaitReason.Learner => ToSentence(wait.Obstacle!),
            WaitReason.Outsider => ExplainOutsider(snapshot, workerId),
            WaitReason.CopyKept => ExplainKeptReplica(snapshot, shard, workerId),
            WaitReason.LeaderIndex => ToSentence(LeaderIndexRule.FindObstacle(snapshot, shard)!.ToAdvice()),
            WaitReason.WorkerChanged => ExplainChangedWorker(snapshot, workerId),
            WaitReason.NoWorkerForThirdReplica => ExplainSecondVoterAlone(snapshot, shard),
            WaitReason.NoTarget => RefusalExplainer.Explain(snapshot, wait),
            _ => throw new ArgumentOutOfRangeException(nameof(wait), wait.Reason, "unknown reason"),
        };
    }

    /// <summary>Explains why a shard is waiting, in the case where it has never had a leader.</summary>
    public static string ExplainLeaderless(PlacementSnapshot snapshot, Shard shard)
    {
        var outlook = ShardBootstrap.FindObstacle(snapshot, shard)
            ?? "most initial members are dead or have never started this shard, so it will be replaced by a new shard";
        return $"Its members cannot change before it has elected a leader. {Wording.ToSentence(outlook)}";
    }

    /// <summary>Describes the freeze or pause that blocks a kind of move; null if there is none.</summary>
    public static string? DescribeFreezeOrPause(PlacementSnapshot snapshot, SchedulingKind kind)
    {
        if (snapshot.Freeze is not null)
        {
            return "Nothing moves while the cluster is frozen.";
        }

        // The pause of repairs holds those of copies back too.
        var pausedKind = snapshot.Pauses.Any(pause => pause.Kind == kind) ? kind : SchedulingKind.Repair;
        return snapshot.MaySchedule(kind)
            ? null
            : $"No move starts because an operator has paused {SchedulingKindName.Of(pausedKind)}.";
    }

    private static AdviceText ExplainRunningReplica(PlacementSnapshot snapshot, Shard shard) =>
        new RepairOutlook(snapshot).FindNeedForOperator(shard) is { } need
            ? ToSentence(need.Reason.ToAdvice())
            : "A replica is hung or may lack vectors, and the driver does not replace it unasked.";

    private static string ExplainOutsider(PlacementSnapshot snapshot, ulong workerId)
    {
        var cause = InvariantText.Of($"Its replica on worker {workerId} is outside its group, ")
            + "so a new voter would stop the writes until it has its copy.";
        var timeout = Wording.FormatDuration(snapshot.Settings.EffectiveDownAfterMs);
        var outlook = $" After {timeout} outside, its drain removes it first.";
        return snapshot.Workers[workerId].IsDraining ? cause + outlook : cause;
    }

    private static AdviceText ExplainBusy(PlacementSnapshot snapshot, Shard shard)
    {
        if (!shard.Bootstrapped)
        {
            return ExplainLeaderless(snapshot, shard);
        }

        var obstacle = MoveStartRule.FindObstacle(snapshot, shard);
        return obstacle is null ? "Another move comes first." : ToSentence(obstacle.ToAdvice());
    }

    private static string ExplainNoMajority(PlacementSnapshot snapshot, Shard shard)
    {
        if (RestartedWorkers.HoldReplica(snapshot, shard))
        {
            return $"Its members cannot change without a live majority, and {RestartedWorkers.Advice}.";
        }

        var missing = new MissingMembers(snapshot, [shard.Id]);
        var advice = missing.SilentIds.Count > 0
            ? $"bring {Wording.FormatWorkers(missing.SilentIds)} back"
            : missing.AdviseWithoutMajority();
        return $"Its members cannot change without a live majority. {Wording.ToSentence(advice)}";
    }

    private static AdviceText ExplainMissingReplica(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        // The driver replaces no replica of a worker that is known to run.
        var followerId = SignsOfLife.FindFollower(snapshot, worker);
        if (followerId != 0)
        {
            return ExplainCutOff(worker.Id, followerId);
        }

        var status = worker switch
        {
            { IsServing: true } => "is not running this shard",

            // A healthy worker that is not serving has registered, but has sent no heartbeat since.
            { Healthy: true } => "is restarting",
            _ => "is silent",
        };
        var cause = InvariantText.Of($"Worker {worker.Id} {status}. ");
        if (snapshot.CopyRules.IsKeptWhileSilent(snapshot, shard, worker.Id))
        {
            return cause + ExplainKeptReplica(snapshot, shard, worker.Id);
        }

        // Before promising a repair, check that it would find a target and be allowed to start.
        var waitForTarget = new Wait(WaitReason.NoTarget, shard, worker.Id);
        if (RefusalExplainer.ExplainIfNoEligibleWorker(snapshot, waitForTarget) is { } noTarget)
        {
            return $"{cause}If it does not return, its replica cannot be replaced. {noTarget}";
        }

        if (LeaderIndexRule.FindNeedForWrite(snapshot, shard, hasTarget: false) is { } needForWrite)
        {
            return $"{cause}Before its replica can be replaced, " + needForWrite.ToAdvice() + ".";
        }

        if (DescribeFreezeOrPause(snapshot, SchedulingKind.Repair) is { } freezeOrPause)
        {
            return cause + freezeOrPause;
        }

        var explanation = cause + MoveCountdown.DescribeRepairStart(snapshot, shard, worker);
        var isExpectedBack = worker.Healthy || worker.IsInMaintenance;
        if (isExpectedBack)
        {
            return explanation;
        }

        var command = ShellCommand.Of("worker disk-lost", worker.Id);
        return $"{explanation} If it is gone for good, run " + command + " to start the repair now.";
    }

    private static string ExplainCutOff(PlacementSnapshot snapshot, ulong workerId) =>
        ExplainCutOff(workerId, MoveObstacle.FindWorkerStillFollowing(snapshot, workerId));

    private static string ExplainCutOff(ulong workerId, ulong followerId) =>
        InvariantText.Of($"Worker {workerId} sends no heartbeats, ")
        + InvariantText.Of($"but worker {followerId} still sees it as a shard's leader. ")
        + InvariantText.Of($"Reconnect worker {workerId} to the driver.");

    private static string ExplainGracePeriod(PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        var cause = InvariantText.Of(
            $"It has only just regained its majority, so worker {workerId} gets time to return.");
        if (DescribeFreezeOrPause(snapshot, SchedulingKind.Repair) is { } freezeOrPause)
        {
            return $"{cause} {freezeOrPause}";
        }

        var endUnixMs = GracePeriod.FindEndUnixMs(snapshot, shard, workerId);
        return $"{cause} Repair starts in {MoveCountdown.FormatTimeUntilStart(snapshot, endUnixMs)}.";
    }

    // The move needs an intact shard: no dead replica, and as many replicas as the replication factor.
    private static string ExplainNotIntact(Shard shard, ulong deadWorkerId)
    {
        var hasDeadReplica = deadWorkerId != 0;
        return hasDeadReplica
            ? InvariantText.Of($"The dead replica on worker {deadWorkerId} must be replaced first.")
            : $"It must have exactly {Plural.Of(shard.ReplicationFactor, "replica")} first.";
    }

    private static AdviceText ExplainKeptReplica(PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        var reason = snapshot.CopyRules.ExplainWhyKept(snapshot, shard, workerId);
        var explanation = InvariantText.Of($"The replica on worker {workerId} stays: ") + reason.ToAdvice() + ".";
        var hasAdvice = reason.Code == MessageCode.RemovalAwaitsDeadWorker;
        if (hasAdvice || snapshot.IsLive(shard, workerId))
        {
            return explanation;
        }

        // These two texts already say what may be lost.
        var needsCaveat = reason.Code is not (MessageCode.CopyUnproven or MessageCode.RepairMayLoseWrites);
        var caveat = needsCaveat ? ", but its replacement might be empty" : "";
        return explanation + InvariantText.Of($" Bring worker {workerId} back. ")
            + "If its disk is lost, run " + ShellCommand.Of("worker disk-lost", workerId) + $"{caveat}.";
    }

    private static string ExplainChangedWorker(PlacementSnapshot snapshot, ulong workerId)
    {
        var holdEndUnixMs = snapshot.Workers[workerId].LastChange!.GetHoldEndUnixMs(snapshot);
        return InvariantText.Of($"Worker {workerId} has just changed its location or size, which may be a mistake. ")
            + $"The move starts in {MoveCountdown.FormatTimeUntilStart(snapshot, holdEndUnixMs)}.";
    }

    private static string ExplainSecondVoterAlone(PlacementSnapshot snapshot, Shard shard)
    {
        var problem = MessageCode.SecondVoterAlone.With(shard.Id);
        var advice = new ReplicaAdvice(snapshot).AppendObstacle([shard.Id], "start one more worker");
        return $"{Wording.ToSentence(problem)} {Wording.ToSentence(advice.Text)}";
    }

    private static AdviceText ToSentence(AdviceText clause) =>
        new(Wording.ToSentence(clause.Text), clause.Commands) { OtherCommands = clause.OtherCommands };
}
