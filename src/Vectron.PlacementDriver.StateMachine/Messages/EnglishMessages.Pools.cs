namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about pools.</summary>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Pools =>
    [
        (MessageCode.WorkerChangedPool, "worker {0} went from pool '{1}' to pool '{2}'"),
        (MessageCode.AddressChangedPool,
            "the address {0}, where no worker is registered, went from pool '{1}' to pool '{2}'"),
        (MessageCode.CollectionChangedPool, "collection {0:q} went from pool '{1}' to pool '{2}'"),
        (MessageCode.CollectionBeganInPool, "collection {0:q} is in pool '{1}'"),
        (MessageCode.LacksPool, "membership in pool '{0}'"),
        (MessageCode.UnknownPool,
            "there is no pool '{0}': see 'vectron-pd pools', or begin it with 'vectron-pd pools add'"),
        (MessageCode.TooManyPools, "a cluster may have at most {0} pools besides the default one"),
        (MessageCode.TooManyPoolMembers, "all pools but the default one may have at most {0} members together"),
        (MessageCode.RetiredWorkerInNoPool, "worker {0} is retired. If you mean its raft address, give {1}"),
        (MessageCode.SearchOnlyWorkerInNoPool,
            "worker {0} is search-only: it copies all collections, and is in no pool"),
        (MessageCode.MemberNamedByGrpcAddress,
            "{0} is the gRPC address of worker {1}: give its id, or its raft address {2}"),

        // {0} is one of the PoolHarm texts, and {3} of the second is a PoolDomain.
        (MessageCode.PoolTooSmall, "{0} needs {1:replica} of each shard, but would have only {3:worker} "
            + "in pool '{2}'. Only registered workers that stay count. "
            + "Nothing was changed: add workers first, or add --force"),
        (MessageCode.PoolSpreadsWorse, "{0} would have {2} replicas of a shard in one {3} of pool '{1}', instead of "
            + "{4}. Nothing was changed: add a worker in another {3} first, or add --force"),
        (MessageCode.PoolHarmToCollection, "collection {0:q}"),
        (MessageCode.PoolHarmToShard,
            "some workers lack 'rejoin' to return to shard {0} of {1:q}, or 'split' to read its log. It"),
        (MessageCode.PoolHarmToNewCollections, "by replication_factor, a new collection"),
        (MessageCode.PoolDomainZone, "zone"),
        (MessageCode.PoolDomainRack, "rack"),
        (MessageCode.PoolDomainHost, "host"),
    ];
}
