namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about complete and incomplete copies.</summary>
/// <remarks>The names of message codes are persisted. Where a name and its text differ, the text is right.</remarks>
internal static partial class EnglishMessages
{
    /// <summary>Points operators to the manual when a new replica might be empty.</summary>
    public const string EmptyReplicaAdvice = "See docs/appendices/vectron-workers.md";

    private const string EmptyReplicaReason =
        "the workers do not announce full_snapshots, or no replica is known to be complete";

    private static (MessageCode Code, string Template)[] Copies =>
    [
        // A sentence fragment that is shown after a count of rejected workers.
        (MessageCode.WorkersWithoutCopy, "at risk of an empty copy"),
        // CopyDecider gives this reason when it accepts a worker.
        (MessageCode.DeciderCopy,
            "placing shard {1} on worker {0} does not risk replacing a complete copy with an empty one"),
        (MessageCode.CopyUnproven, "a new replica of shard {0} might be empty: "
            + EmptyReplicaReason + ". " + EmptyReplicaAdvice),
        // {1} counts the shards at risk, {2} counts all shards of the worker, and {3} is the first shard at risk.
        (MessageCode.CannotDrainCopies, "worker '{0}' cannot be drained: "
            + "new replicas for {1} of its {2} shards might be empty, starting with shard {3}: "
            + EmptyReplicaReason + ". " + EmptyReplicaAdvice + ". " + DeadWorkerAdvice),
        (MessageCode.NewCopyIncomplete, "the new replica on worker {0} is not known to hold all vectors of shard {1}. "
            + "Check it with 'vectron-pd scrub', then run 'vectron-pd worker confirm {0}'"),
        (MessageCode.ReplicaMightLackVectors, "the replica on worker {0} is not known "
            + "to hold all vectors of shard {1}, and a split or merge might copy data from this replica. "
            + "Check it with 'vectron-pd scrub', then run 'vectron-pd worker confirm {0}'"),
        (MessageCode.ShardHasMarkedReplica, "a scrub found that worker {0} is missing vectors from shard {1}, "
            + "so the shard's other replicas must not be removed. "
            + "Repair it as 'vectron-pd doctor' advises"),
        (MessageCode.AllReplicasMarked, "every copy of shard {0} is incomplete, and each may hold vectors "
            + "that the others lack. Load the vectors into a new collection"),
        // {0} counts the members that have reported, {1} counts all that would remain, and {2} is the move's source.
        (MessageCode.MembersNotHeardSinceMove, "only {0} of the {1} members that would remain have reported "
            + "since the removal became due; a majority must, before the replica on worker {2} is removed"),
        // {2} counts the complete copies on other workers, and {3} is the replication factor.
        (MessageCode.TooFewProvenCopies, "without worker {1}, shard {0} would have {2} of the {3} complete copies "
            + "that it needs; the others might be empty. "
            + "Check them with 'vectron-pd scrub', then run 'vectron-pd worker confirm ID'"),
        // {1} is the name of the shard's collection.
        (MessageCode.RemovalAwaitsScrub, "shard {0} gives up no replica before a new scrub "
            + "has compared all its copies. Run {1:vectron-pd scrub NAME}, "
            + "or override this with {1:vectron-pd placement set NAME --accept-loss}"),
        // {1} is the name of the shard's collection, and {2} one of its workers.
        (MessageCode.RemovalAwaitsConfirmation, "shard {0} gives up no replica, because its scrub found no vectors, "
            + "which proves nothing. If it should be empty, run 'vectron-pd worker confirm {2} --allow-empty'. "
            + "Otherwise run {1:vectron-pd scrub NAME} again"),
        // {1} is the name of the shard's collection, and {2} the worker whose copy cannot be read.
        (MessageCode.RemovalAwaitsDeadWorker, "shard {0} gives up no replica before a new scrub "
            + "has compared all its copies, but worker {2} sends no heartbeats. Bring it back, "
            + "or run 'vectron-pd worker disk-lost {2}' if its disk is gone. Then run {1:vectron-pd scrub NAME}. "
            + "Or override this with {1:vectron-pd placement set NAME --accept-loss}"),
        // Worker {1} would keep its replica of shard {0}, and worker {2} would give its replica up.
        (MessageCode.RemovalWouldLoseVectors, "a scrub found that worker {1} would keep shard {0} but lacks vectors "
            + "that worker {2} holds. Repair the shard as 'vectron-pd doctor' advises, "
            + "or give these vectors up with 'vectron-pd placement set COLLECTION --accept-loss'"),

        // Entries of the history. In each, {1} is a count.
        (MessageCode.LossAccepted, "it was accepted that collection '{0}' may lose vectors "
            + "when {1} of its shards give up their surplus replicas"),
        (MessageCode.LossNoLongerAccepted, "it is no longer accepted that collection '{0}' may lose vectors "
            + "when {1} of its shards give up their surplus replicas"),
        (MessageCode.CopiesMarked, "a scrub found that worker {0} lacks vectors in {1} of its shards, "
            + "starting with shard {2}: routes avoid these copies"),
        (MessageCode.CopiesConfirmed, "an operator confirmed that the copies on worker {0} ({1} in total) "
            + "are complete"),

        // Despite its name, each Confirmed... code is a refusal of 'vectron-pd worker confirm'.
        // {1} is the text of the history entry that records the change.
        (MessageCode.ConfirmedWorkerChanged, "worker {0} is not confirmed, because it changed during the scrub: {1}"),
        (MessageCode.ConfirmedAfterEvent, "worker {0} is not confirmed, because worker {1} changed during the scrub. "
            + "'vectron-pd history' says how"),
        (MessageCode.ConfirmedWorkerUnknown, "worker {0} is not confirmed: "
            + "the history does not reach back to the start of the scrub, so a restart cannot be ruled out. "
            + "Run the scrub again, or raise history_kept"),
        (MessageCode.ConfirmedWorkerNotServing, "worker {0} is not confirmed: "
            + "it is silent, or has not sent a heartbeat since it started"),
        (MessageCode.ConfirmedShardChanged, "worker {0} is not confirmed: "
            + "the members of shard {1} changed during the scrub, or are changing now"),
        (MessageCode.ConfirmedShardUnchecked, "worker {0} is not confirmed: its copy of shard {1} was not checked"),
        (MessageCode.ConfirmedCopyOutdated, "worker {0} is not confirmed: "
            + "its copy of shard {1} fell behind or became incomplete during the scrub"),
        (MessageCode.ConfirmedShardStopped, "worker {0} is not confirmed: it does not serve shard {1}"),
    ];
}
