namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about collections, workers, rerankers and shards.</summary>
/// <remarks>{0:q} puts the argument in quotes. {0:shard} adds a noun to a count: "1 shard", "3 shards".</remarks>
internal static partial class EnglishMessages
{
    // Appended to every refusal whose advice assumes that the worker runs, because the worker may in fact be dead. {0}
    // is the worker's id.
    private const string DeadWorkerAdvice =
        "If worker {0} is dead and will not return, run 'vectron-pd worker disk-lost {0}' instead: "
        + "it leaves the list once its replicas are replaced";

    // Appended to the refusals to declare a disk lost. {0} is the worker's id.
    private const string WrongWorkerAdvice =
        "Check the id with 'vectron-pd workers'. If worker {0} has only just stopped, try again once it is suspect. "
        + "To retire it all the same, add --force";

    private static (MessageCode Code, string Template)[] Entities =>
    [
        // Collections.
        (MessageCode.CollectionNotFound, "collection {0:q} not found"),
        (MessageCode.CollectionExists, "collection {0:q} already exists"),
        (MessageCode.CollectionNotCreated, "collection {0:q} cannot be created"),
        (MessageCode.CollectionNotDeleted, "collection {0:q} cannot be deleted"),
        (MessageCode.ListTooLong, "collection {0:q} cannot be created: worker {1} has {2} shards, "
            + "and more shards would make its assignment list exceed the 4 MiB that workers accept. "
            + "Delete collections, and give new ones fewer shards (shards_per_collection). "
            + "New workers help only once replicas have moved to them"),
        (MessageCode.SearchOnlyListFull, "collection {0:q} cannot be created: the search-only worker {1} is assigned "
            + "all of the cluster's {2:shard}, and more would make its list exceed the 4 MiB that workers accept. "
            + "Delete collections, give new ones fewer shards, or stop the search-only workers"),
        (MessageCode.CollectionListTooLong, "the cluster has {0:collection}, and one more would make the list of their "
            + "names longer than clients accept: delete collections, and give new ones shorter names"),
        (MessageCode.TooManyCollections, "the cluster has {0:collection}, and the limit is {1}: delete a collection, or raise max_collections"),
        (MessageCode.TooManyShardsForCollection, "the cluster has {0:shard} and a collection needs {1}, but the limit is {2}: delete a collection, or raise max_shards"),
        (MessageCode.TooManyShards, "the cluster has {0:shard}, and the limit is {1}: raise max_shards"),
        (MessageCode.ShardIdsUsedUp, "no shard ids are left: the highest is {0}"),
        // {1} says why the workers are not eligible.
        (MessageCode.NoWorkerForCollection, "no worker is eligible for replicas of collection {0:q}: {1}"),
        (MessageCode.CollectionCreated, "collection {0:q} was created with {1:shard}, ids {2} to {3}"),
        (MessageCode.CollectionCreatedWithOneShard, "collection {0:q} was created with shard {1}"),
        (MessageCode.CollectionDeleted, "collection {0:q} was deleted; its shards are being removed from the workers"),
        // {2}, {3} and {4} are the three messages after this one. Each is empty if the collection has no such rule.
        (MessageCode.CollectionPlacementSet, "collection {0:q} is set to {1:replica} per shard{2}{3}{4}"),
        (MessageCode.PlacementWithCapabilities, ", with {0}"),
        (MessageCode.PlacementInZones, ", in zones {0}"),
        (MessageCode.PlacementNotInZones, ", not in zones {0}"),
        (MessageCode.CollectionProtected, "collection {0:q} is protected from deletion"),
        (MessageCode.CollectionUnprotected, "collection {0:q} is no longer protected from deletion"),
        (MessageCode.CollectionIsProtected, "collection {0:q} is protected from deletion: "
            + "first run 'vectron-pd collections unprotect' on it"),
        (MessageCode.TooFewWorkersForCollection, "collection {0:q} needs {1:replica} of each shard, but its rules allow only {2} of the {3:eligible worker}"),

        // Unknown and absent workers.
        (MessageCode.WorkerNotFound, "worker '{0}' not found"),
        (MessageCode.WorkerForgotten,
            "worker {0} was forgotten: it holds no replicas and has been silent for a long time"),
        (MessageCode.RetiredWorkerForgotten, "worker {0} was forgotten: it holds no replicas and its id is retired"),
        (MessageCode.DiskLossNotDeclared, "the disk of worker '{0}' cannot be declared lost"),
        (MessageCode.DiskDeclaredLost, "an operator declared the disk of worker {0} lost"),
        // In the next two messages, {1} is the number of such shards, and {2} is one of them.
        (MessageCode.DiskStillWorks,
            "the disk of worker {0} cannot be declared lost: the worker is running, and still works with {1:shard} "
            + "that may hold vectors, including shard {2}. " + WrongWorkerAdvice),
        (MessageCode.DiskLostCostsMajority,
            "the disk of worker {0} cannot be declared lost: the worker still takes part in {1:shard} that would have "
            + "no majority without it, including shard {2}. " + WrongWorkerAdvice),
        (MessageCode.DiskLostCostsLastCopy,
            "the disk of worker {0} cannot be declared lost: the worker still runs the last complete copy of "
            + "{1:shard}, including shard {2}. " + WrongWorkerAdvice),
        (MessageCode.DiskDeclaredSound, "an operator declared the disk of worker {0} sound"),
        (MessageCode.DiskNotInQuestion,
            "the disk of worker {0} is not in question: the worker is not being refused for lack of has_data"),
        // {1} is the cause, such as the next message.
        (MessageCode.WorkerRetired, "worker {0} is retired: {1}; its {2:replica} will be replaced"),
        // {0} is a Raft address. {1} and {2} are the ids of the new and the old data directory.
        (MessageCode.OtherDiskAtAddress, "a worker registered at {0} with data disk {1:q} instead of {2:q}"),
        (MessageCode.HeartbeatOfRetired,
            "worker '{0}' lost its disk or was decommissioned, and its id is retired: "
                + "it must register again to get a new id"),
        (MessageCode.HeartbeatOfRemoved, "worker '{0}' was removed by an operator: it must register again"),
        (MessageCode.HeartbeatOfUnknown, "worker '{0}' is not registered: it must register before it sends heartbeats"),

        // Maintenance.
        (MessageCode.MaintenanceOutOfRange, "until_unix_ms {0} must be 0, or later than now ({1}) and at most {2} ms (7 days) ahead"),
        (MessageCode.MaintenanceWithoutDisk,
            "worker {0} has lost its disk, so maintenance cannot keep its replicas. Start it with an empty data "
            + "directory to get a new id, unless a new worker has already taken its address"),
        (MessageCode.MaintenanceEnded, "worker {0} is no longer in maintenance"),
        (MessageCode.MaintenanceBegun, "worker {0} is in maintenance for {1} s: its replicas stay in place"),

        // Workers' health.
        (MessageCode.WorkerUnhealthy, "worker {0} is silent: no heartbeat for {1} s"),
        (MessageCode.WorkerBack, "worker {0} is back after {1} s"),
        (MessageCode.WorkerBackFromDown, "worker {0} is back after {1} s and is no longer down"),
        // A sentence fragment that is shown after a count of rejected workers.
        (MessageCode.WorkersHanging, "not serving"),
        (MessageCode.DeciderHanging,
            "worker {0} sends heartbeats but does not serve {1} of its shards, including shard {2}"),
        (MessageCode.DeciderServing, "worker {0} serves its shards"),
        (MessageCode.ReplicasHung,
            "worker {0} sends heartbeats but does not serve {1} of its shards, including shard {2}: routes avoid it where possible"),
        (MessageCode.ReplicasServeAgain, "worker {0} serves all its shards again"),
        (MessageCode.WorkerDown,
            "worker {0} is down: silent for {1} s; its {2:replica} will be replaced, except where the replacement might end up empty"),

        // Draining and removing workers.
        (MessageCode.WorkerDraining, "worker {0} is draining: its {1:replica} will be moved away"),
        (MessageCode.WorkerUndrained, "worker {0} is no longer draining: it keeps {1:replica}"),
        (MessageCode.WorkerNotDrained, "worker '{0}' cannot be drained"),
        (MessageCode.WorkerNotRemoved, "worker '{0}' cannot be removed"),
        (MessageCode.WorkerRemoved, "worker {0} was removed by an operator"),
        // The next four messages refuse to remove a worker. They differ in their advice.
        (MessageCode.HoldsReplicasDraining,
            "worker '{0}' still holds {1:replica}, including one of shard {2}: it is draining, so wait until its replicas have moved. " + DeadWorkerAdvice),
        (MessageCode.HoldsReplicasDown,
            "worker '{0}' still holds {1:replica}, including one of shard {2}: it is down, so wait until its replicas are replaced. If 'vectron-pd doctor' finds no eligible worker for them, add one"),
        // The driver does not replace a replica whose copy may still be needed, so here waiting would not help.
        (MessageCode.HoldsCopiesDown,
            "worker '{0}' still holds {1:replica}, including one of shard {2}. It is down, but its disk may hold "
            + "complete copies, whereas new replicas might be empty. Bring the worker back. "
            + "If its disk is lost for good, run 'vectron-pd worker disk-lost {0}'"),
        (MessageCode.HoldsReplicas,
            "worker '{0}' still holds {1:replica}, including one of shard {2}: drain it first. " + DeadWorkerAdvice),

        // Registering workers.
        (MessageCode.NoIdForWorker, "the new worker at raft_address {0:q} cannot get an id"),
        (MessageCode.WorkerListTooLong, "the cluster has {0:worker}, and one more would make the list of workers "
            + "longer than clients accept: remove unused workers, and give new ones shorter addresses"),
        (MessageCode.SearchOnlyListTooLong, "a search-only worker is assigned every shard, and a list of {0:shard} "
            + "would exceed the 4 MiB that workers accept: delete collections, or start an ordinary worker"),
        (MessageCode.TooManyWorkers, "the cluster has {0:worker}, and the limit is {1}: remove a worker, or raise max_workers"),
        (MessageCode.WorkerRegistered, "worker {0} registered: gRPC {1}, raft {2}"),
        (MessageCode.WorkerRegisteredAgain, "worker {0} registered again: gRPC {1}, raft {2}"),
        (MessageCode.WorkerRegisteredAndBack, "worker {0} registered again and is back: gRPC {1}, raft {2}"),
        (MessageCode.WorkerRegisteredElsewhere, "worker {0} registered again: gRPC {1} (previously {3}), raft {2}"),
        (MessageCode.RegistrationWithoutData,
            "worker {0} at raft_address {1:q} is refused: it holds written replicas, but no longer announces has_data, "
            + "so its disk may be empty. Mount its volume, and start it again. "
            + "If the disk is sound, as after going back to an older build, run 'vectron-pd worker disk-sound {0}'. "
            + "Only if the disk is gone, run 'vectron-pd worker disk-lost {0}'"),
        // {2} and {3} are the ids of the new and the old data directory.
        (MessageCode.RegistrationWithOtherDisk,
            "worker {0} at raft_address {1:q} is refused: it holds written replicas, but has the data_incarnation "
            + "{2:q} instead of {3:q}, so its disk is empty or another one. Mount its volume, and start it again. "
            + "Only if the disk is gone, run 'vectron-pd worker disk-lost {0}'"),
        // A worker that holds replicas tried to register as search-only. {2} is the name of that capability.
        (MessageCode.WorkerCannotBecome, "worker {0} holds {1:replica} and cannot become {2}: start it without that capability, and drain it first"),

        // Rerankers.
        (MessageCode.RerankerNotFound, "reranker '{0}' not found: it must register"),
        (MessageCode.NoIdForReranker, "the new reranker at grpc_address {0:q} cannot get an id"),
        (MessageCode.RerankerListTooLong, "the cluster has {0:reranker}, and one more would make the list of rerankers "
            + "longer than clients accept: stop unused rerankers, and give new ones shorter addresses"),
        (MessageCode.TooManyRerankers, "the cluster has {0:reranker}, and the limit is {1}"),

        // Shards.
        (MessageCode.LeadersNotMoved, "leaders cannot be moved"),
        (MessageCode.ShardsNotReplaced, "shards cannot be replaced"),
        // {0} says why the workers are not eligible.
        (MessageCode.NoWorkerForShards, "no worker is eligible for new shards: {0}"),
        // A shard that never elected a leader was replaced with a new shard.
        (MessageCode.UnledShardReplaced,
            "shard {0} cannot elect a leader: most initial members are dead. It held no data, and shard {1} replaces it"),
    ];
}
