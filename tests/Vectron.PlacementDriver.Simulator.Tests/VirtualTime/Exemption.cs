namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>The cases in which a run may break a check, because the driver or a scrub cannot know better.</summary>
/// <remarks>
/// Each states what they could not have known. The last three do not, so they can hide faults of the rules. The storms
/// judge those cases without them, and they must go with the storms' known failures.
/// </remarks>
internal enum Exemption
{
    /// <summary>Most copies had missed a delete. That looks like an insert that the right copy has lost.</summary>
    SharedMissedDelete,

    /// <summary>A replica lagged while its sender was unverified, so its snapshot might have lacked vectors.</summary>
    GapUnderUnverifiedSender,

    /// <summary>
    /// A leader's heartbeat had no index after a restore or a freeze. The state may have missed a restart, so it cannot
    /// tell an old heartbeat from a lost index.
    /// </summary>
    GapAfterRestore,

    /// <summary>Nobody can know from the copies which values are right, so the collection is loaded anew.</summary>
    MarkedCopy,

    /// <summary>The backup did not know all that the workers hold, so the freeze could end only by force.</summary>
    ForcedFreezeEnd,

    /// <summary>An older state refused a worker that had registered or got a shard later.</summary>
    ForgottenWorker,

    /// <summary>A replica answered a search while it installed a snapshot, which no heartbeat had shown yet.</summary>
    SearchDuringInstall,

    /// <summary>A search missed vectors in a cluster in which a worker without a disk id had lost its disk.</summary>
    SearchAfterUnreportedWipe,

    /// <summary>A read went to a complete copy that has missed a write, and no scrub has seen that yet.</summary>
    ReadOfUnnoticedLoss,

    /// <summary>
    /// A read went to a complete copy whose loss a scrub saw, but could not prove. No complete copy could serve it
    /// rightly, or this copy holds something that another one lacks.
    /// </summary>
    ReadAfterTiedVote,

    /// <summary>A read went to a wrong copy by a route that was given out before the driver knew of the loss.</summary>
    ReadByCachedRoute,

    /// <summary>A read went to a distrusted copy, because no complete copy could serve it rightly.</summary>
    ReadWithoutCompleteCopy,

    /// <summary>A read found a deleted vector, because routes prefer the holder among copies that differ.</summary>
    ReadOfMissedDelete,

    /// <summary>A copy got its store from one that had missed a write, and the driver cannot tell that.</summary>
    OutvotedByUnknownClone,

    /// <summary>A copy that missed a delete stayed unmarked, because the others might have lost the insert.</summary>
    UnmarkedMissedDelete,

    /// <summary>A wrong copy stayed unmarked, because one right copy might only have repeated another.</summary>
    UnmarkedBesidePossibleClone,

    /// <summary>A copy with an old value stayed unmarked, because the right ones lacked most of its vectors.</summary>
    UnmarkedFullestCopy,

    /// <summary>A route named a distrusted copy that lacked nothing in a scrub, while the complete ones did.</summary>
    RouteToHolder,

    /// <summary>The right copies were empty, because a copy had missed the deletes that emptied the shard.</summary>
    EmptiedShard,

    /// <summary>Most copies had silently lost the same write, so the vote marked a right one.</summary>
    OutvotedBySharedLoss,

    /// <summary>A whole copy went unasked. It was rightly marked, and later writes replaced what it lacked.</summary>
    HealedAfterMark,

    /// <summary>A clearly damaged copy needed an operator, because a restore may have hidden other findings.</summary>
    MarkBeforeRestore,

    /// <summary>
    /// A damaged copy needed an operator, because its shard had just been repaired. The driver cannot know whether the
    /// cause is still there, and would damage the next copy too.
    /// </summary>
    DamagedAgain,

    /// <summary>A search missed vectors in a cluster with search-only workers, whatever the driver knew.</summary>
    SearchWithSearchOnlyWorkers,

    /// <summary>A search missed vectors in a scenario that damages copies, whatever the driver knew.</summary>
    SearchOfDamagedCopy,

    /// <summary>A clearly damaged copy needed an operator because it led, whether or not it could hand over.</summary>
    MarkedLeader,
}
