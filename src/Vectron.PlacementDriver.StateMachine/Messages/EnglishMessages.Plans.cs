namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages that give the planners' reasons for moves, splits and merges.</summary>
internal static partial class EnglishMessages
{
    // A template that starts with "{0};" adds to another reason, which is passed as its first argument.
    private static (MessageCode Code, string Template)[] Plans =>
    [
        (MessageCode.PlanManyReplicas, "worker {0} has {1} replicas"),
        (MessageCode.PlanDeadReplica, "the replica on worker {0} is dead (live replicas: {1} of {2})"),

        // Why a dead replica is removed without first adding a replacement.
        (MessageCode.PlanMoreDead, "{0}; {1} replicas are dead, and no replica is added while a member is down"),
        (MessageCode.PlanFewerWanted, "{0}; the replication factor is {1}"),

        // This also explains why a move was cancelled, so the two numbers may be equal.
        (MessageCode.PlanReplicasWanted, "the replica count of shard {0} is {1}, and its replication factor is {2}"),
        // {1} is a requirement of the collection's placement rules, such as a capability.
        (MessageCode.PlanLack, "worker {0} lacks {1}"),
        (MessageCode.PlanTarget,
            "{0}; worker {1} is the least loaded suitable worker (replicas: {2}, eligible workers: {3})"),

        // Balancing by load. {1} and {2} are sizes with their unit, such as "1.5 GiB".
        (MessageCode.PlanBytes, "worker {0} holds {1} of vectors, but its fair share is {2}"),
        // For example: "worker 3 answers 90.0 queries a second (shard 7 accounts for 20.0 queries a second), but its
        // fair share is 50.0 queries a second".
        (MessageCode.PlanQueries, "worker {0} answers {1} (shard {4} accounts for {3}), but its fair share is {2}"),
        (MessageCode.PlanHotShard, "worker {0} answers {1} (hot shard {4} accounts for {3}), but its fair share is {2}"),
        // {1} is the target of the move, {2} is its data size and {3} is its query rate.
        (MessageCode.PlanLightTarget, "{0}; the load of worker {1} is {2} and {3}"),
        // The same for the first move of an exchange. {4} is the target's lighter shard.
        (MessageCode.PlanExchange,
            "{0}; the load of worker {1} is {2} and {3}, and it hands over shard {4} in exchange"),
        // The second move of an exchange. "This shard" is the lighter shard, which goes to worker {2}.
        (MessageCode.PlanReturn,
            "worker {0} gets the heavier shard {1} from worker {2} and hands over this shard in exchange, so both keep their replica counts"),

        // Splits and merges. Sizes and query rates include their unit.
        (MessageCode.PlanSplitByVectors, "shard {0} holds {1} vectors, but the limit is {2}"),
        (MessageCode.PlanSplitByBytes, "shard {0} holds {1}, but the limit is {2}"),
        (MessageCode.PlanSplitByQueries, "shard {0} answers {1}, but the limit is {2}"),
        (MessageCode.PlanMerge,
            "shards {0} and {1} hold {2} vectors together, within the merge limit of {3}; collection {4:q} has {5} shards and its minimum is {6}"),

        // The sizes and query rates in other messages. {0} is the whole part, and {1} is the tenths.
        (MessageCode.SizeInKib, "{0}.{1} KiB"),
        (MessageCode.SizeInMib, "{0}.{1} MiB"),
        (MessageCode.SizeInGib, "{0}.{1} GiB"),
        (MessageCode.SizeInTib, "{0}.{1} TiB"),
        (MessageCode.QueryRate, "{0}.{1} queries a second"),
    ];
}
