namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>The cases in which a run may break a check, because the driver or a scrub cannot know better.</summary>
internal enum Exemption
{
    /// <summary>A replica lagged while its sender was unverified, so its snapshot might have lacked vectors.</summary>
    GapUnderUnverifiedSender,

    /// <summary>
    /// A leader's heartbeat had no index after a restore or a freeze. The state may have missed a restart, so it cannot
    /// tell an old heartbeat from a lost index.
    /// </summary>
    GapAfterRestore,

    /// <summary>No donor is right in all shards of a damaged worker, so the collection is loaded anew.</summary>
    MarkedCopy,

    /// <summary>The freeze could end only by force.</summary>
    ForcedFreezeEnd,

    /// <summary>An older state refused a worker that had registered or got a shard later.</summary>
    ForgottenWorker,

    /// <summary>A replica answered a search while it installed a snapshot, which no heartbeat had shown yet.</summary>
    SearchDuringInstall,

    /// <summary>A search missed vectors in a cluster with search-only workers, which get only later writes.</summary>
    SearchWithSearchOnlyWorkers,

    /// <summary>A search missed vectors in a cluster in which a worker without a disk id had lost its disk.</summary>
    SearchAfterUnreportedWipe,

    /// <summary>A search missed vectors in a scenario that damages copies. Its reads are judged instead.</summary>
    SearchOfDamagedCopy,

    /// <summary>A read went to a copy that has missed writes without the driver having evidence of it.</summary>
    ReadOfUnnoticedLoss,

    /// <summary>A read went to a wrong copy by a cached route. The driver's present route leads elsewhere.</summary>
    ReadByCachedRoute,

    /// <summary>A read went to a distrusted copy, because no complete copy could serve it rightly.</summary>
    ReadWithoutCompleteCopy,

    /// <summary>A read found a deleted vector, because routes prefer the holder among copies that differ.</summary>
    ReadOfMissedDelete,

    /// <summary>Most voters were wrong even without the newcomers, so one had got its store from another.</summary>
    OutvotedByUnknownClone,

    /// <summary>A complete copy that had missed a write, and a newcomer, outvoted a distrusted copy.</summary>
    OutvotedByUnnoticedLoss,

    /// <summary>A distrusted copy that had missed a delete, and a newcomer, outvoted another such copy.</summary>
    OutvotedByMissedDelete,

    /// <summary>The likely donor had missed writes unnoticed. The advice says to check the source for that.</summary>
    LikelyDonorWithUnnoticedLoss,

    /// <summary>A route named a distrusted copy that lacked nothing in a scrub, while the complete ones did.</summary>
    RouteToHolder,

    /// <summary>The right copies were empty, because a copy had missed the deletes that emptied the shard.</summary>
    EmptiedShard,
}
