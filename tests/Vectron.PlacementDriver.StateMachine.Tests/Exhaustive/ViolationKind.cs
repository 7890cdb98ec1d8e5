namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>What the driver must never do.</summary>
internal enum ViolationKind
{
    /// <summary>A copy that held all vectors was removed in favour of one that does not.</summary>
    CompleteCopyRemoved,

    /// <summary>A membership change left the group without the majority that it had.</summary>
    MajorityLost,

    /// <summary>The driver approved a stop that would cost a majority that the latest reports showed.</summary>
    UnsafeStopApproved,

    /// <summary>A surplus copy was removed, although no scrub has begun since the factor changed and the last restart.</summary>
    RemovedWithoutScrub,

    /// <summary>A surplus copy was removed, although a scrub found that the remaining ones lack some of its vectors.</summary>
    RemovedAgainstFinding,

    /// <summary>A copy that takes part in its group is not in the route, although there is no evidence against it.</summary>
    LeftOutOfRoute,

    /// <summary>A member was added, or a copy removed to make room for one, while the leader reported 0.</summary>
    MovedUnderLeaderWithoutIndex,

    /// <summary>A copy that has ignored a snapshot is in the route, beside a complete one.</summary>
    IncompleteCopyRouted,

    /// <summary>A worker erased a member's copy, a newer copy, or the last complete one.</summary>
    NeededCopyErased,

    /// <summary>A replica is listed under a removed node id, or under another id than it has.</summary>
    WrongNodeId,

    /// <summary>A returned replica counts as proven, although it has received nothing.</summary>
    EmptyCopyProven,

    /// <summary>The last copy of a write that a scrub has seen was removed, and nobody had accepted the loss.</summary>
    SeenWriteErased,

    /// <summary>A repair removed a copy, although the others differ in a write that a scrub has seen.</summary>
    RemainingCopiesDiffer,

    /// <summary>A damaged copy was removed before its successor was added, without an operator's request.</summary>
    RemovedFirstUnasked,

    /// <summary>The driver has come to rest during a repair, and does not say what the repair waits for.</summary>
    RepairStuckSilently,

    /// <summary>A repair or a dispute names a worker that is no replica.</summary>
    RepairOfFormerReplica,
}
