namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about moves, splits and merges.</summary>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Moves =>
    [
        // The history of a move. {0} names the move, and the last placeholder is the cause of the event.
        (MessageCode.MoveBegun, "{0} begun: {1}"),
        (MessageCode.MoveCompleted, "{0} completed after {1} s: {2}"),
        (MessageCode.MoveGivenUp, "{0} given up after {1} s: {2}"),
        (MessageCode.MoveRolledBack, "{0} is being rolled back: {1}"),
        (MessageCode.MoveChanged, "{0} was changed: {1}"),
        // {0} is why the move began, and {1} is why it was rolled back or changed.
        (MessageCode.ReasonRolledBack, "{0}; rolled back: {1}"),
        (MessageCode.ReasonChanged, "{0}; changed: {1}"),

        // Why a move began or ended.
        (MessageCode.NewReplicaCaughtUp, "the new replica has caught up"),
        (MessageCode.ReplicaLeft, "the replica has left its group"),
        // {0} is why the move's target cannot be added.
        (MessageCode.ReplicaLeftBut, "the replica has left its group, but {0}"),
        (MessageCode.ReplacedWorkerBack, "the worker that was being replaced came back"),
        (MessageCode.RequestedByOperator, "an operator asked for it"),
        (MessageCode.CancelledByOperator, "an operator cancelled it"),

        // Why a move cannot start, go on or be cancelled.
        (MessageCode.DeciderMoveEndedLately,
            "a move of shard {1} to worker {0} was given up recently, so it is not retried for up to {2} min"),
        (MessageCode.DeciderAvoidedAfterFailedStart, "a shard recently failed to start on worker {0}, so other workers are preferred"),
        (MessageCode.ShardNotFound, "shard {0} not found"),
        // For example: "shard 7 has 3 replicas (2 live) and needs exactly 3, all live".
        (MessageCode.ShardNotIntact,
            "shard {0} has {2:replica} ({1} live) and needs exactly {3}, all live: it cannot move until it is repaired"),
        (MessageCode.NoMoveToCancel, "shard {0} has no move in progress"),
        // {0} names the move, and {1} is its source.
        (MessageCode.RemovalAlreadyServed,
            "the {0} cannot be cancelled: the shard's leader was already told to remove worker {1}"),
        (MessageCode.MoveAlreadyRolledBack, "the move of shard {0} is already being rolled back"),
        // Cancelling would remove the new replica, which may hold a better copy than the source does.
        (MessageCode.CancelWouldLoseCopy,
            "the {0} cannot be cancelled: the new replica may be complete, and the one on worker {1} is silent or may lack vectors"),
        (MessageCode.NothingMoved, "nothing can be moved"),
        // A sentence fragment that is followed by "while the cluster is frozen".
        (MessageCode.MovesNotReviewed, "moves cannot be retried, changed or cancelled"),
        (MessageCode.ShardGone, "shard {0} is gone"),
        (MessageCode.WorkerGone, "worker {0} is gone"),
        (MessageCode.PlanOutdated, "shard {0} is at epoch {1}, but the plan assumes epoch {2}"),
        (MessageCode.MoveWithoutWorkers, "the move of shard {0} names neither source nor target"),
        (MessageCode.NoReplicaToMove, "worker {0} has no replica of shard {1}"),
        (MessageCode.TargetGone, "the target, worker {0}, is gone"),
        (MessageCode.TargetDied, "the target, worker {0}, died"),
        (MessageCode.TargetDraining, "the target, worker {0}, is draining"),
        (MessageCode.TargetSearchOnly, "the target, worker {0}, only serves searches now"),
        (MessageCode.ReplicaDiedFirst, "the replica on worker {0} died and has to be replaced first"),
        (MessageCode.LeaderDidNotReport, "the leader did not report in time"),
        (MessageCode.WorkerDied, "worker {0} died"),
        (MessageCode.MemberNotReported, "no leader has reported worker {0} as a member after {1:attempt}"),
        (MessageCode.TargetHangs, "worker {0} has stopped catching up, and another worker can take the replica"),
        (MessageCode.SourceBack, "worker {0} is back"),
        (MessageCode.ReplicaDiedInstead,
            "the replica on worker {0} died, so it will be removed instead of the replica on worker {1}"),
        (MessageCode.CollectionOfShardDeleted, "the collection of shard {0} was deleted"),
        // {0} names the move.
        (MessageCode.MoveUnderWay, "{0} is in progress, and a shard can only have one move at a time"),
        (MessageCode.ShardBeingReshaped,
            "shard {0} is part of the split or merge of shard {1} and cannot move until that ends"),
        (MessageCode.ShardNeverLed,
            "shard {0} has never had a leader: its initial members cannot change yet, because new ones could form a second Raft group"),
        (MessageCode.TooManyMoves, "the cluster has reached its limit on concurrent moves ({0})"),
        (MessageCode.TooManyMovesOfLeader,
            "the shards that worker {0} leads have reached their limit on concurrent moves ({1})"),
        (MessageCode.TooManyMovesOfWorker, "worker {0} has reached its limit on concurrent moves ({1})"),

        // What a move is waiting for.
        (MessageCode.NoMoveUnderWay, "no move is in progress"),
        (MessageCode.WaitsForMember, "the leader, worker {0}, has yet to report worker {1} as a member at epoch {2}"),
        (MessageCode.WaitsForRemoval,
            "the removal of worker {0} at epoch {1} has yet to be confirmed by a leader on another worker"),
        (MessageCode.TargetSilent, "the target, worker {0}, is silent"),
        (MessageCode.TargetNotRunning, "worker {0} has yet to report the shard as running"),
        (MessageCode.NewNodeNotRunning,
            "worker {0} has yet to report the shard as running under the node id {1}, without an applied index"),
        (MessageCode.NodeIdMayBeUsed, "the new replica's node id dates from before the freeze, so it may be used up"),
        (MessageCode.NodeIdAdopted, "shard {0} has a new replica on worker {1}, as its leader reported (node id {2})"),
        (MessageCode.ReplicaSilent,
            "the replica on worker {0} is silent or not running yet, so the quorum would depend on the new replica"),
        (MessageCode.NoReplicaToSpare, "worker {0} has no replica that can be removed"),
        (MessageCode.SourceNotDown, "worker {0} is not down, and its replica may come back"),
        // {1} is the move's source, which seems dead to the driver.
        (MessageCode.SourceCutOff,
            "worker {0} reports worker {1} as a shard's leader, so worker {1} is cut off from the driver, not dead"),
        (MessageCode.NoLiveMajority, "too few replicas are live ({1} of {0}), and a membership change needs a majority"),
        // {2} is the move's source. {1} replicas would remain, of which {0} take part.
        (MessageCode.TooFewTakePart,
            "without worker {2}, too few replicas would take part in the group ({0} of {1}): the others name no leader or may have crashed"),
        (MessageCode.ReplicaTakesNoPart,
            "the replica on worker {0} names no leader or may have crashed, so the quorum would depend on the new replica"),
        (MessageCode.SourceInCachedRoutes, "gateways may still have cached routes to worker {0} (route_grace_ms)"),
        (MessageCode.TooFewWithoutSource, "removing worker {0} would leave too few live replicas (left: {1}, needed: {2})"),
        (MessageCode.NewcomerUnproven, "worker {0} started {1} s ago and has yet to show that it has caught up"),
        (MessageCode.NoServingLeader, "the shard has no serving leader"),
        // The shard's leader cannot learn of the move, because the driver withholds its assignment list.
        (MessageCode.LeaderWithoutList,
            "the leader, worker {0}, gets no assignments because it runs shard {1}, which was never assigned to it"),
        (MessageCode.LeaderBusy, "the leader, worker {0}, has reached its limit on concurrent membership changes ({1} in progress)"),
        (MessageCode.CatchUpNotRunning, "worker {0} does not report the shard as running"),
        (MessageCode.CatchUpByTime, "no member of the shard reports its log position, so worker {0} is given a fixed time to catch up"),
        (MessageCode.CatchUpProgress, "worker {0} has applied {1} of {2} log entries"),

        // Splits and merges.
        (MessageCode.NothingReshaped, "no shard can be split or merged"),
        // A sentence fragment that is followed by "while the cluster is frozen".
        (MessageCode.ReshapesNotReviewed, "splits and merges cannot be checked for timeouts or failures"),
        // In the next three, {0} names the split or merge.
        (MessageCode.ReshapeBegun, "{0} begun: {1}"),
        (MessageCode.ReshapeCompleted,
            "{0} completed after {1} s: the new shards have all its data and serve its keys"),
        (MessageCode.ReshapeGivenUp, "{0} given up: {1}"),
        (MessageCode.TooManyReshapes, "the cluster has reached its limit on concurrent splits and merges ({0} in progress)"),
        (MessageCode.ReshapeFailedLately, "a split or merge of shard {0} was given up {1} s ago"),
        (MessageCode.ReplicaOfShardSilent, "the replica of shard {0} on worker {1} is silent"),
        (MessageCode.WorkerCannotSplit,
            "worker {0}, which holds shard {1}, cannot split shards: it does not announce the capability '{2}'"),
        (MessageCode.ReplicasWantedFirst, "shard {0} has {1:replica} and cannot be split or merged until it has {2}"),
        (MessageCode.ShardServesNoKeys, "shard {0} is not an active shard of its collection"),
        (MessageCode.ShardsNotNeighbours, "shards {0} and {1} are not neighbours"),
        (MessageCode.ShardHasOneKey, "shard {0} has only one key"),
        (MessageCode.CollectionHasMostShards, "collection {0:q} has reached the limit of {1} shards"),
        (MessageCode.ShardNoOrigin, "shard {0} is not an origin of the split or merge"),
        (MessageCode.ReplicaOfShardDied, "the replica of shard {0} on worker {1} died"),
        // {0} is the phase that timed out, and {2} is what the split or merge was waiting for.
        (MessageCode.ReshapeTookTooLong, "the {0} phase timed out after {1} s: {2}"),
        (MessageCode.SuccessorUnled, "shard {0} has no leader yet"),
        // In the next two, {0} is a successor, and {2} names its origins.
        (MessageCode.SuccessorNotFollowing, "the leader of shard {0}, worker {1}, has yet to report that it follows {2}"),
        (MessageCode.SuccessorIncomplete,
            "the leader of shard {0}, worker {1}, has yet to report that it has all the data of {2}"),
        (MessageCode.LeaderReportsNoIndex,
            "shard {0} needs one write: its leader, worker {1}, reports no applied index, so a new replica would "
            + "stay empty. Deleting an id that never existed is enough; "
            + "see 'Idle shards' in docs/reference/scheduling.md"),
        (MessageCode.LeaderIndexUnknown, "the leader of shard {0}, worker {1}, has yet to report its applied index"),
        (MessageCode.NewCopyAwaitsScrub, "the new replica of shard {1} on worker {0} is not known to hold all "
            + "vectors, so the old one stays. Run {2:vectron-pd scrub NAME}; after a clean scrub, the move goes on. "
            + "If it does not, 'vectron-pd doctor' says why"),
        (MessageCode.RemovalAwaitsUptime, "worker {0} has started recently, so the removal waits for up to {1} s more"),
        (MessageCode.TooManyCopiesOfWorker, "worker {0} has reached its limit on concurrent copies ({1})"),
        (MessageCode.TooManyCopiesIntoZone, "zone '{0}' has reached its limit on concurrent copies ({1})"),
        (MessageCode.TooManyNewVoters,
            "the leader, worker {0}, was just sent as many new voters as one answer may bring ({1})"),
        (MessageCode.PromotionAwaitsLearner, "the learner on worker {0} gets its vote only while it keeps up"),
        (MessageCode.PromotionAwaitsMajority, "the learner on worker {0} gets its vote only if a majority of the "
            + "larger group can be relied on, which now holds for {1} of {2}"),
        (MessageCode.ShardHasLearner, "shard {0} has a learner on worker {1}, which must first get its vote or leave"),
        (MessageCode.LearnerPromoted, "the learner of shard {0} on worker {1} has got its vote"),
        (MessageCode.RegistrationWithoutLearner, "worker {0} must announce the capability 'learner', because shard "
            + "{1} depends on that. Start the build that has it, and drain the worker before you go back"),
        (MessageCode.ListOfMemberFull,
            "a new member of shard {1} would make the assignment list of worker {0} too long"),
        (MessageCode.DrainDoesNotFit, "worker {0} cannot be drained: the assignment lists of the other workers have "
            + "no room for {1} of the {2} replicas that must move. Add a worker first"),
        (MessageCode.WorkerDecommissioning, "worker {0} is being decommissioned (replicas to move: {1})"),
        (MessageCode.WorkerDecommissioned, "it was decommissioned"),

        // A sentence fragment that says what is being waited for.
        (MessageCode.NextHeartbeat, "the next heartbeat"),
    ];
}
