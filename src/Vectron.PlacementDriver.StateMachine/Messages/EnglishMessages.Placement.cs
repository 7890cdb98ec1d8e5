namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Texts that appear inside other messages, and reasons for the placement of replicas.</summary>
/// <remarks>The names of message codes are persisted, so some of them still use older terms.</remarks>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Placement =>
    [
        // The names of moves. In "{0} of shard {1}", {0} is one of the kinds.
        (MessageCode.MoveKindRepair, "repair"),
        (MessageCode.MoveKindFillUp, "fill-up"),
        (MessageCode.MoveKindDrain, "drain"),
        (MessageCode.MoveKindRule, "rule move"),
        (MessageCode.MoveKindTrim, "trim"),
        (MessageCode.MoveKindRebalance, "rebalance"),
        (MessageCode.MoveOfShard, "{0} of shard {1}"),
        (MessageCode.MoveFrom, "{0} of shard {1} from worker {2}"),
        (MessageCode.MoveTo, "{0} of shard {1} to worker {2}"),
        (MessageCode.MoveFromTo, "{0} of shard {1} from worker {2} to worker {3}"),

        // The names of reshapes, their phases and their shards.
        (MessageCode.SplitOfShard, "split of shard {0} into {1} and {2}"),
        (MessageCode.MergeOfShards, "merge of shards {0} and {1} into {2}"),
        (MessageCode.ReshapeCopying, "copying"),
        (MessageCode.ReshapeSealing, "sealing"),
        (MessageCode.OneShard, "shard {0}"),
        (MessageCode.TwoShards, "shards {0} and {1}"),

        // Why workers cannot take a replica. A list item is a count and one of the Workers texts, as in "3 joining".
        (MessageCode.ListItemWithCount, "{0} {1}"),
        (MessageCode.WorkersAgainstRules, "excluded by the collection's rules"),
        (MessageCode.WorkersBusy, "busy with moves"),
        (MessageCode.WorkersStaying, "draining or in maintenance"),
        (MessageCode.WorkersThatFailed, "with a recent failure"),
        (MessageCode.WorkersFormerMembers, "former members (to return, a worker needs 'rejoin': change 16)"),
        (MessageCode.WorkersHavingShard, "already holding the shard"),
        (MessageCode.WorkersJoining, "joining"),
        (MessageCode.WorkersInReserve, "kept in reserve"),
        (MessageCode.WorkersOfAnotherHistory, "running unknown shards"),
        (MessageCode.WorkersSearchOnly, "search_only"),
        (MessageCode.WorkersTooClose, "too close to other replicas"),
        (MessageCode.WorkersUnhealthy, "silent or down"),
        (MessageCode.WorkersWithFullDisk, "with a nearly full disk"),
        (MessageCode.WorkersBasic, "unable to report membership changes"),
        (MessageCode.WorkersWithFullList, "with a full assignment list"),

        // The deciders' verdicts on the condition of a worker.
        (MessageCode.DeciderAlive, "worker {0} is alive"),
        (MessageCode.DeciderSilent, "worker {0} has been silent for {1} s"),
        (MessageCode.DeciderJoined, "worker {0} has joined"),
        (MessageCode.DeciderNotHeardYet, "worker {0} has registered but not sent a heartbeat yet"),
        (MessageCode.DeciderStays, "worker {0} is neither draining nor in maintenance"),
        (MessageCode.DeciderDraining, "worker {0} is draining"),
        (MessageCode.DeciderInMaintenance, "worker {0} is in maintenance"),
        (MessageCode.DeciderHoldsReplicas, "worker {0} can hold replicas"),
        (MessageCode.DeciderSearchOnly, "worker {0} only serves searches"),
        (MessageCode.DeciderOwnHistory, "worker {0} runs no unknown shards"),
        (MessageCode.DeciderStrangeShard, "worker {0} runs shard {1}, which was never assigned to it"),
        (MessageCode.DeciderStartsWell, "no shard failed to start on worker {0} recently"),
        // {0} is the worker, and {1} the shard that is being placed. The worker is barred from balancing for {3}
        // minutes. For {2} minutes it is also barred from the shard that failed, which need not be {1}.
        (MessageCode.DeciderStartFailed,
            "a shard failed to start on worker {0} recently, so the worker gets no balancing moves for {3} min. "
            + "If the failed shard was shard {1}, it is not retried on that worker for {2} min"),

        // Verdicts on whether there is room for another replica or move.
        (MessageCode.DeciderDisk, "the disk of worker {0} is {1} % full and must be below {2} %"),
        (MessageCode.DeciderListHasRoom, "the assignment list of worker {0} has room for more shards (it has {1})"),
        (MessageCode.DeciderListFull, "worker {0} has {1} shards, "
            + "and more shards would make its assignment list exceed the 4 MiB that workers accept"),
        (MessageCode.DeciderMovesInFlight, "moves in progress: {0} in total, {1} to or from worker {2}"),
        (MessageCode.TooManyMovesIntoZone, "zone '{0}' has reached its limit on concurrent moves ({1})"),

        // Verdicts on joining the shard's group.
        (MessageCode.DeciderNothingOfShard, "worker {0} does not hold shard {1}"),
        (MessageCode.DeciderHasShard, "worker {0} already holds shard {1}"),
        (MessageCode.DeciderNeverMember, "worker {0} was never a member of shard {1}"),
        (MessageCode.DeciderFormerMember,
            "worker {0} at {1} was a member of shard {2} before, and can return only with the capabilities rejoin and "
            + "full_snapshots: see change 16 in docs/appendices/worker-changes.md. "
            + "To let it join with an empty disk and a new id, "
            + "drain it and then run 'vectron-pd worker disk-lost {0}'"),
        (MessageCode.DeciderMayReturn, "worker {0} was a member of shard {1} before, and can return"),
        (MessageCode.ReturnNeedsProof,
            "worker {0} would erase its old copy of shard {1}, and no live replica is known to hold all vectors"),
        (MessageCode.GroupNotVerified,
            "the leader of shard {0} has not reported the members that the driver expects, so a new replica might "
            + "erase a member's copy. If that lasts for a minute, run 'vectron-pd freeze declare', wait 20 s, and run "
            + "'vectron-pd freeze leave'"),
        (MessageCode.DeciderGroupVerified, "a new replica of shard {0} would erase no member's copy"),
        (MessageCode.WorkersAwaitingGroup, "waiting until the shard's leader reports the expected members"),
        (MessageCode.RegistrationWithoutRejoin,
            "worker {0} no longer announces rejoin, but holds shard {1} under a node id that needs it. "
            + "Start its former build again. To go back to a build without rejoin, drain the worker first"),
        (MessageCode.DeciderAddressInUse,
            "worker {0} has the address {1} of another member of shard {2}, which must be removed first"),
        (MessageCode.DeciderReportsMembers, "the workers can report membership changes of shard {0}"),
        (MessageCode.BasicWorkerInShard, "worker {0} reports only shard leaders, "
            + "so a membership change of shard {1} could not be verified. "
            + "It must also send running_shards, shard_membership and shard_progress"),

        // Verdicts on using a shard's last spare worker.
        (MessageCode.DeciderMayUseLast, "a necessary move may use the last spare worker"),
        (MessageCode.DeciderUnused, "balancing must keep one spare worker free for a repair of shard {1} "
            + "(spare workers: {0})"),
        (MessageCode.DeciderMayUseSpare, "balancing may use the last spare worker of shard {1} (spare workers: {0})"),

        // Verdicts on the worker's location and the collection's rules.
        (MessageCode.DeciderSpread, "other replicas of the shard near worker {0}: {1} in its zone, {2} in its rack"),
        (MessageCode.DeciderTooClose, "worker {0} is too close to the shard's other replicas: "
            + "{1} in its zone, {2} in its rack"),
        (MessageCode.DeciderHasAll, "worker {0} meets the rules of collection '{1}'"),
        // {1} is one of the Lacks texts.
        (MessageCode.DeciderLacks, "worker {0} lacks {1}, which collection '{2}' requires"),
        (MessageCode.LacksCapability, "capability '{0}'"),
        (MessageCode.LacksOtherZone, "a zone other than '{0}'"),
        (MessageCode.LacksZones, "one of the zones {0}"),

        // How a new shard was placed.
        (MessageCode.NoWorkerRegistered, "no worker has registered"),
        (MessageCode.ShardImported, "imported from {0}"),
        // Example: "3 of 3 replicas in 2 zones: least loaded of 5 eligible workers". "{1:replica}" gives "3 replicas".
        (MessageCode.ReplicasPlaced, "{0} of {1:replica}: least loaded of {2:eligible worker}"),
        (MessageCode.ReplicasPlacedInZones, "{0} of {1:replica} in {3:zone}: least loaded of {2:eligible worker}"),
        (MessageCode.FewerReplicasPlaced, "{0} of {1:replica}: too few workers are eligible ({2})"),
        (MessageCode.FewerReplicasPlacedInZones, "{0} of {1:replica} in {3:zone}: too few workers are eligible ({2})"),

        // Why a drain is refused.
        (MessageCode.CannotDrainBecause, "worker '{0}' cannot be drained: {1}. " + DeadWorkerAdvice),
        // {0}: the worker to drain.
        // {1}, {2}: how many of its replicas are stuck, and how many it has.
        // {3}, {4}: the first stuck shard, and the workers that hold it.
        // {5}: how many other workers are eligible, that is, fit for replicas in general.
        // {6}: why the rest are not eligible, as in "0 joining, 1 silent or down".
        // {7}: why eligible workers cannot take this shard, as in "; ruled out for shard 7: 1 former members".
        (MessageCode.CannotDrain,
            "worker '{0}' cannot be drained: some of its replicas have nowhere to go ({1} of {2}), "
            + "starting with shard {3} on workers {4}. "
            + "Other eligible workers: {5} (besides these: {6}){7}. "
            + "To drain it, add a worker. " + DeadWorkerAdvice),
        // This is {7} of CannotDrain. It is left out if no eligible worker was ruled out.
        (MessageCode.ShardMayNotGo, "; ruled out for shard {0}: {1}"),
    ];
}
