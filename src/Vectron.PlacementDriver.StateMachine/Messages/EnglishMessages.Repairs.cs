namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about the repair of damaged copies.</summary>
internal static partial class EnglishMessages
{
    private const string RunRepair = "Run {2:vectron-pd repair NAME}";

    // Unless a comment says otherwise, {0} is a worker, {1} the shard, and {2} its collection.
    private static (MessageCode Code, string Template)[] Repairs =>
    [
        (MessageCode.MoveKindCopyRepair, "copy repair"),
        (MessageCode.PlanDamagedCopy, "the copy of shard {1} on worker {0} is damaged"),

        // Entries of the history.
        (MessageCode.RepairRequested, "an operator asked to replace the damaged copy of shard {1} on worker {0}"),
        (MessageCode.RepairRequestedWithLoss, "an operator asked to replace the damaged copy of shard {1} "
            + "on worker {0}, and gave up what only that copy holds"),
        (MessageCode.CopyGivenUp, "an operator gave up what only the copy of shard {1} on worker {0} holds"),
        (MessageCode.TargetOutvoted, "the new copy of shard {1} on worker {0} differs from most of the others"),
        (MessageCode.RepairWithdrawn, "an operator called off the repair of shard {1} on worker {0}"),
        (MessageCode.RepairRequestEnded, "the request to repair shard {1} on worker {0} has ended, "
            + "because that copy is sound again, or the cluster was restored"),

        // Why only an operator can decide.
        (MessageCode.RepairMayLoseWrites, "the copy of shard {1} on worker {0} may hold writes "
            + "that the others have lost. " + RunRepair + " to see them. "
            + "To give them up, run 'vectron-pd repair --shard {1} --worker {0} --accept-loss'"),
        (MessageCode.RepairNeedsRequest, "the vote alone does not allow giving up the copy of shard {1} "
            + "on worker {0}. " + RunRepair),
        (MessageCode.RepairOfOldMark, "the mark of shard {1} on worker {0} may hide an earlier finding, "
            + "because the damage predates a restore or an upgrade, or no scrub has set it. " + RunRepair),
        (MessageCode.RepairOfRelapse, "shard {1} was damaged again within a day of a repair, so the driver has stopped "
            + "repairing it. Look for the cause on its workers, such as worker {0}. " + RunRepair + " afterwards"),
        (MessageCode.RepairNeedsSpare, "no ordinary move can replace the copy of shard {1} on worker {0}, "
            + "because no worker is spare or that copy leads. " + RunRepair + ", which removes it first"),

        // Why a repair waits.
        (MessageCode.RepairAwaitsMember, "the repair of shard {1} needs worker {0} to run it and keep up"),
        (MessageCode.RepairAwaitsHeartbeat, "shard {1} gives up a voter only after another heartbeat of worker {0}"),
        (MessageCode.RepairAwaitsProof, "the repair of shard {1} needs the copy on worker {0} to be proven. "
            + "Run {2:vectron-pd scrub NAME}, and 'vectron-pd doctor' if that does not prove it"),
        (MessageCode.RepairAwaitsHandOver, "worker {0} leads shard {1}, and would send its own damaged copy, "
            + "so it must hand over first"),
        (MessageCode.RepairAwaitsMaintenance, "shard {1} cannot spare a voter while worker {0} is in maintenance"),
        (MessageCode.RepairAwaitsWrite, "shard {1} could not be filled up again while worker {0} reports no applied "
            + "index. Write a vector to that shard"),
        (MessageCode.MarkedLeaderWouldSend, "worker {0} leads shard {1}, and would send its own damaged copy "
            + "to a new replica. " + RunRepair),
        // {1} is the limit.
        (MessageCode.TooManyStoppedGroups, "{1} shards of worker {0} have had no leader since they got a new member. "
            + "Check that the workers reach each other at their raft addresses"),
        (MessageCode.TooManyRemovalsFirst, "{1} shards of worker {0} already lack a voter for their repairs"),

        // Why a repair is refused.
        (MessageCode.RepairOfSoundCopy, "no scrub has found damage in the copy of shard {1} on worker {0}"),
        (MessageCode.RepairNeedsFullSnapshots, "worker {0} does not announce full_snapshots, so it cannot fill a new "
            + "copy of shard {1}. Load the vectors of {2:q} into a new collection"),
        (MessageCode.RepairWithoutWorker, "no worker would get a new copy of shard {1}. Add one with full_snapshots. "
            + "Worker {0} can return only if it announces rejoin; see 'vectron-pd explain SHARD'"),

        // In these, {0} is the shard, and {1} its collection.
        (MessageCode.RepairAwaitsScrub, "the repair of shard {0} needs a new scrub that compares all its copies. "
            + "Run {1:vectron-pd scrub NAME}, or keep a scrubber running"),
        (MessageCode.RepairAwaitsMove, "shard {0} has another move, and makes only one move at a time. "
            + "Wait for its end, or run 'vectron-pd moves cancel SHARD'"),
        (MessageCode.RepairWithoutFillUp, "shard {0} would not be filled up again, because repair is paused"),
        (MessageCode.RepairWithoutSoundCopies, "the other copies of shard {0} are damaged too, or differ from each "
            + "other. Load the vectors of {1:q} into a new collection"),
        (MessageCode.RepairNeedsThreeReplicas, "shard {0} has too few replicas to remove one first. "
            + "Add a worker, or load the vectors of {1:q} into a new collection"),

        (MessageCode.RepairNeedsLevel, "repairs of copies need feature level {0}: upgrade all nodes"),
    ];
}
