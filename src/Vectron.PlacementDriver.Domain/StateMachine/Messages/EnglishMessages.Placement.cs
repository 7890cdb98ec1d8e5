namespace Vectron.PlacementDriver.Domain.Messages;

/// <summary>Texts that appear inside other messages, and reasons for the placement of replicas.</summary>
/// <remarks>
/// The names of message codes are persisted, so some of them still use older terms. A <c>Workers...</c> text is shown
/// after a count of ineligible workers. A <c>Decider...</c> text explains one decider's verdict.
/// In a template, {1:replica} adds a noun to a count: "1 replica", "3 replicas".
/// </remarks>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Placement =>
    [
        (MessageCode.ListItemWithCount, "{0} {1}"),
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
        (MessageCode.SplitOfShard, "split of shard {0} into {1} and {2}"),
        (MessageCode.MergeOfShards, "merge of shards {0} and {1} into {2}"),
        (MessageCode.ReshapeCopying, "copying"),
        (MessageCode.ReshapeSealing, "sealing"),
        (MessageCode.OneShard, "shard {0}"),
        (MessageCode.TwoShards, "shards {0} and {1}"),
        (MessageCode.WorkersAgainstRules, "excluded by the collection's rules"),
        (MessageCode.WorkersBusy, "busy with moves"),
        (MessageCode.WorkersStaying, "draining or in maintenance"),
        (MessageCode.WorkersThatFailed, "with a recent failure"),
        (MessageCode.WorkersFormerMembers, "former members"),
        (MessageCode.WorkersHavingShard, "already holding the shard"),
        (MessageCode.WorkersJoining, "joining"),
        (MessageCode.WorkersInReserve, "kept in reserve"),
        (MessageCode.WorkersOfAnotherHistory, "running unknown shards"),
        (MessageCode.WorkersSearchOnly, "search_only"),
        (MessageCode.WorkersTooClose, "too close to other replicas"),
        (MessageCode.WorkersUnhealthy, "silent or down"),
        (MessageCode.WorkersWithFullDisk, "with a nearly full disk"),
        (MessageCode.DeciderAlive, "worker {0} is alive"),
        (MessageCode.DeciderSilent, "worker {0} has been silent for {1} s"),
        (MessageCode.DeciderDisk, "the disk of worker {0} is {1} % full and must be below {2} %"),
        (MessageCode.DeciderStartsWell, "no shard failed to start on worker {0} recently"),
        (MessageCode.DeciderStartFailed,
            "a shard failed to start on worker {0} recently, so the worker gets no balancing moves for {3} min. If the failed shard was shard {1}, it is not retried on that worker for {2} min"),
        (MessageCode.DeciderNeverMember, "worker {0} was never a member of shard {1}"),
        (MessageCode.DeciderFormerMember,
            "worker {0} at {1} was a member of shard {2} before, and a removed member cannot rejoin. "
            + "To let it join with an empty disk and a new id, "
            + "drain it and then run 'vectron-pd worker disk-lost {0}'"),
        (MessageCode.DeciderAddressInUse,
            "worker {0} has the address {1} of another member of shard {2}, which must be removed first"),
        // The next two texts say whether the worker runs a shard that was never assigned to it. The data of such a
        // shard comes from another cluster history.
        (MessageCode.DeciderOwnHistory, "worker {0} runs no unknown shards"),
        (MessageCode.DeciderStrangeShard, "worker {0} runs shard {1}, which was never assigned to it"),
        (MessageCode.DeciderNotHeardYet, "worker {0} has registered but not sent a heartbeat yet"),
        (MessageCode.DeciderJoined, "worker {0} has joined"),
        (MessageCode.DeciderNothingOfShard, "worker {0} does not hold shard {1}"),
        (MessageCode.DeciderHasShard, "worker {0} already holds shard {1}"),
        (MessageCode.DeciderMovesInFlight, "moves in progress: {0} in total, {1} to or from worker {2}"),
        (MessageCode.TooManyMovesIntoZone, "zone '{0}' has reached its limit on concurrent moves ({1})"),
        (MessageCode.DeciderSearchOnly, "worker {0} only serves searches"),
        (MessageCode.DeciderHoldsReplicas, "worker {0} can hold replicas"),
        (MessageCode.DeciderLacks, "worker {0} lacks {1}, which collection '{2}' requires"),
        (MessageCode.DeciderHasAll, "worker {0} meets the rules of collection '{1}'"),
        (MessageCode.DeciderMayUseLast, "a necessary move may use the last spare worker"),
        // Balancing may not use the shard's last spare worker. A spare worker was never a member of the shard.
        (MessageCode.DeciderUnused, "balancing must keep one spare worker free for a repair of shard {1} (spare workers: {0})"),
        (MessageCode.DeciderMayUseSpare, "balancing may use the last spare worker of shard {1} (spare workers: {0})"),
        (MessageCode.WorkersBasic, "unable to report membership changes"),
        (MessageCode.DeciderReportsMembers, "the workers can report membership changes of shard {0}"),
        (MessageCode.BasicWorkerInShard, "worker {0} reports only shard leaders, so a membership change of shard {1} could not be verified. It must also send running_shards, shard_membership and shard_progress"),
        (MessageCode.DeciderSpread, "other replicas of the shard near worker {0}: {1} in its zone, {2} in its rack"),
        (MessageCode.DeciderTooClose, "worker {0} is too close to the shard's other replicas: {1} in its zone, {2} in its rack"),
        (MessageCode.DeciderDraining, "worker {0} is draining"),
        (MessageCode.DeciderInMaintenance, "worker {0} is in maintenance"),
        (MessageCode.DeciderStays, "worker {0} is neither draining nor in maintenance"),
        // The next three texts fill in {1} of DeciderLacks. Each names a requirement that the worker does not meet.
        (MessageCode.LacksCapability, "capability '{0}'"),
        (MessageCode.LacksOtherZone, "a zone other than '{0}'"),
        (MessageCode.LacksZones, "one of the zones {0}"),
        (MessageCode.NoWorkerRegistered, "no worker has registered"),
        (MessageCode.ReplicasPlaced, "{0} of {1:replica}: least loaded of {2:eligible worker}"),
        (MessageCode.ReplicasPlacedInZones, "{0} of {1:replica} in {3:zone}: least loaded of {2:eligible worker}"),
        (MessageCode.FewerReplicasPlaced, "{0} of {1:replica}: too few workers are eligible ({2})"),
        (MessageCode.FewerReplicasPlacedInZones, "{0} of {1:replica} in {3:zone}: too few workers are eligible ({2})"),
        (MessageCode.ShardImported, "imported from {0}"),
        (MessageCode.CannotDrain,
            "worker '{0}' cannot be drained: some of its replicas have nowhere to go ({1} of {2}), starting with shard {3} on workers {4}. Other eligible workers: {5} (besides these: {6}){7}. To drain it, add a worker. " + DeadWorkerAdvice),
        (MessageCode.CannotDrainBecause, "worker '{0}' cannot be drained: {1}. " + DeadWorkerAdvice),
        // Fills in {7} of CannotDrain. It lists how many eligible workers cannot take the shard, and why.
        (MessageCode.ShardMayNotGo, "; ruled out for shard {0}: {1}"),
        (MessageCode.WorkersWithFullList, "with a full assignment list"),
        (MessageCode.DeciderListHasRoom, "the assignment list of worker {0} has room for more shards (it has {1})"),
        (MessageCode.DeciderListFull, "worker {0} has {1} shards, and more shards would make its assignment list exceed the 4 MiB that workers accept"),
    ];
}
