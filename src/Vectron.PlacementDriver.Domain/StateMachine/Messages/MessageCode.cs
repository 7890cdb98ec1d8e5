namespace Vectron.PlacementDriver.Domain.Messages;

/// <summary>
/// Identifies a message, independently of its wording. To see what a code means, look up its text in
/// <see cref="EnglishMessages"/>. Never rename a code or change the meaning of its arguments: from feature level
/// <see cref="Upgrades.FeatureLevels.CodedMessages"/> onwards, codes are persisted by name.
/// </summary>
/// <remarks>
/// The oldest codes are grouped by subject, and later codes by the feature level that added them. Some names use older
/// terms, which are explained above their group.
/// </remarks>
internal enum MessageCode
{
    // Fragments that are embedded in other messages.
    ListItemWithCount, MoveKindRepair, MoveKindFillUp, MoveKindDrain, MoveKindRule, MoveKindTrim, MoveKindRebalance,
    MoveOfShard, MoveFrom, MoveTo, MoveFromTo, SplitOfShard, MergeOfShards, ReshapeCopying, ReshapeSealing, OneShard,
    TwoShards,

    // Why workers cannot get a replica. Each text is printed after a number of workers, as in "2 unhealthy". When a
    // drain is rejected, the reasons are listed in this order.
    // - Staying: draining or in maintenance.
    // - OfAnotherHistory: the worker runs a shard that was never assigned to it.
    WorkersAgainstRules, WorkersBusy, WorkersStaying, WorkersThatFailed, WorkersFormerMembers, WorkersHavingShard,
    WorkersJoining, WorkersInReserve, WorkersOfAnotherHistory, WorkersSearchOnly, WorkersTooClose, WorkersUnhealthy,
    WorkersWithFullDisk,

    // Each decider's reason for accepting or rejecting a worker.
    // - MayUseLast: the move may use the shard's last spare worker.
    // - Lacks: the worker does not meet a requirement. For example, LacksOtherZone: it is in a zone to avoid.
    DeciderAlive, DeciderSilent, DeciderDisk, DeciderStartsWell, DeciderStartFailed, DeciderNeverMember,
    DeciderFormerMember, DeciderAddressInUse, DeciderOwnHistory, DeciderStrangeShard, DeciderNotHeardYet, DeciderJoined,
    DeciderNothingOfShard, DeciderHasShard, DeciderMovesInFlight, TooManyMovesIntoZone, DeciderSearchOnly,
    DeciderHoldsReplicas, DeciderLacks, DeciderHasAll, DeciderMayUseLast, DeciderUnused, DeciderSpread,
    DeciderTooClose, DeciderDraining, DeciderInMaintenance, DeciderStays, LacksCapability, LacksOtherZone,
    LacksZones,

    // Placement.
    // - MayNotGo: a decider rules out a target for the shard.
    NoWorkerRegistered, ReplicasPlaced, ReplicasPlacedInZones, FewerReplicasPlaced, FewerReplicasPlacedInZones,
    ShardImported, CannotDrain, ShardMayNotGo,

    // The risk that a new replica is empty or incomplete.
    WorkersWithoutCopy, DeciderCopy, CopyUnproven, NewCopyIncomplete, CannotDrainCopies,

    // The length of assignment lists.
    WorkersWithFullList, DeciderListHasRoom, DeciderListFull,

    // The cluster.
    // - Thawed: no longer frozen.
    // - Later: newer than the driver's state.
    // - Unheard: not yet reported.
    // - MembersForeign, MemberCannotBeOne: a reported member is not allowed to hold a replica.
    FeatureLevelRaised, FeatureLevelTooLow, Frozen, ClusterFrozen, ClusterThawed, ClusterThawedByForce, ClusterStaysFrozen,
    ClusterNotFrozen, FreezeEndsWithImport, FreezeObstacles, TwoFreezeObstacles, LaterWorkerSeen, LaterShardSeen,
    LaterShardEpochSeen, BackupBeingRestored, BackupBeingRestoredBecause, RestoredFromBackup,
    RestoredFromBackupBecause, LeadersUnheard, MembersForeign, UnknownShardsRun, MemberNotKnown, MemberCannotBeOne,
    TooFewMembers, GroupAdopted, CounterUsedUp, NextWorkerIdName, NextShardIdName, NextRerankerIdName,
    AssignmentsEpochName, RevisionName, HighestShardEpochName, EpochOfShardName, ClusterInitializedBefore,
    SchedulingPaused, SchedulingPausedBecause, SchedulingResumed, LaterStateSeenAt, WorkerShowsLaterState, ShardsClaimed,

    // Restoring a backup.
    // - WentOn: made progress.
    // - Born: initialized.
    // - Unaware: a shard and a worker disagree on whether the worker holds the shard.
    RestoreGivenUp, RestoreGivenUpBecause, RestoreWentOn, RestoreNotUnderWay, OtherRestoreUnderWay,
    RestorePartNotDue, BackupTooLarge, RestorePartsMissing, BackupCannotBeRestored, ClusterRestored, ClusterNotBorn,
    ClusterNotNew, BackupPartsDiffer, BackupNotCompressed, BackupNeverBorn, BackupCounterIsZero,
    BackupWorkerIdTooHigh, BackupShardIdTooHigh, BackupRerankerIdTooHigh, BackupShardUnaware,
    BackupShardWithoutCollection, BackupWorkerUnaware,

    // Importing from another driver.
    ImportUnderWay, ImportedResumeLater, ClusterImported, ImportPartNotNext, ImportDuringRestore,
    ImportIntoUsedCluster, ImportedWorkerTwice, ImportedRerankerTwice, ImportedCollectionTwice, ImportedShardTwice,
    ImportedReplicaWithoutWorker, ImportTooManyWorkers, ImportTooManyCollections, ImportTooManyShards,

    // Collections.
    CollectionNotFound, CollectionExists, CollectionNotCreated, CollectionNotDeleted, TooManyCollections, ListTooLong,
    TooManyShardsForCollection, TooManyShards, ShardIdsUsedUp, NoWorkerForCollection, CollectionCreated,
    CollectionDeleted, CollectionPlacementSet, PlacementWithCapabilities, PlacementInZones, PlacementNotInZones,

    // Workers and rerankers.
    WorkerNotFound, WorkerForgotten, RetiredWorkerForgotten, DiskLossNotDeclared, DiskDeclaredLost, WorkerRetired,
    OtherDiskAtAddress, HeartbeatOfRetired, HeartbeatOfRemoved, HeartbeatOfUnknown, MaintenanceOutOfRange,
    MaintenanceWithoutDisk, MaintenanceEnded, MaintenanceBegun, WorkerUnhealthy, WorkerBack, WorkerBackFromDown,
    WorkerDown, WorkerDraining, WorkerNotDrained, WorkerUndrained, WorkerNotRemoved, WorkerRemoved,
    HoldsReplicasDraining, HoldsCopiesDown,
    HoldsReplicasDown, HoldsReplicas, NoIdForWorker, TooManyWorkers, WorkerRegistered, WorkerRegisteredAgain,
    WorkerRegisteredAndBack, WorkerRegisteredElsewhere, WorkerCannotBecome, RerankerNotFound, NoIdForReranker,
    TooManyRerankers, WorkersHanging, DeciderHanging, DeciderServing, ReplicasHung, ReplicasServeAgain,

    // Moves.
    MoveBegun, MoveCompleted, MoveGivenUp, MoveRolledBack, MoveChanged, ReasonRolledBack, ReasonChanged,
    NewReplicaCaughtUp, ReplicaLeft, ReplicaLeftBut, ReplacedWorkerBack, NothingMoved, MovesNotReviewed, ShardGone, WorkerGone,
    PlanOutdated, MoveWithoutWorkers, NoReplicaToMove, TargetGone, TargetDied, TargetDraining, TargetSearchOnly,
    ReplicaDiedFirst, LeaderDidNotReport, WorkerDied, MemberNotReported, TargetHangs, SourceBack,
    ReplicaDiedInstead,
    CollectionOfShardDeleted, MoveUnderWay, ShardBeingReshaped, ShardNeverLed, TooManyMoves, TooManyMovesOfLeader,
    TooManyMovesOfWorker,

    // What a move waits for.
    NoMoveUnderWay, WaitsForMember, WaitsForRemoval, TargetSilent, TargetNotRunning, ReplicaSilent, NoReplicaToSpare,
    SourceNotDown, SourceCutOff, NoLiveMajority, TooFewWithoutSource, NewcomerUnproven, NoServingLeader,
    LeaderWithoutList, LeaderBusy, CatchUpNotRunning, CatchUpByTime, CatchUpProgress,

    // Splits and merges.
    // - Wanted: required by the replication factor.
    // - MostShards: the maximum number of shards.
    // - NoOrigin: the shard is not an origin of the split or merge.
    // - Unled: leaderless.
    NothingReshaped, ReshapesNotReviewed, ReshapeBegun, ReshapeCompleted, ReshapeGivenUp, TooManyReshapes,
    ReshapeFailedLately, ReplicaOfShardSilent, WorkerCannotSplit, ReplicasWantedFirst, ShardServesNoKeys,
    ShardsNotNeighbours, ShardHasOneKey, CollectionHasMostShards, ShardNoOrigin, ReplicaOfShardDied,
    ReshapeTookTooLong, SuccessorUnled, SuccessorNotFollowing, SuccessorIncomplete, NextHeartbeat,
    ReplicaMightLackVectors,

    // Shards.
    LeadersNotMoved, ShardsNotReplaced, NoWorkerForShards, UnledShardReplaced,

    // The planners' reasons for moves, splits and merges.
    PlanManyReplicas, PlanDeadReplica, PlanMoreDead, PlanFewerWanted, PlanReplicasWanted, PlanLack, PlanTarget,
    PlanBytes, PlanQueries, PlanHotShard, PlanLightTarget, PlanExchange, PlanReturn, PlanSplitByVectors,
    PlanSplitByBytes, PlanSplitByQueries, PlanMerge, SizeInKib, SizeInMib, SizeInGib, SizeInTib, QueryRate,

    // These codes were added at feature level 3 (see CodedMessage.ToFeatureLevel).
    // - Served: sent to the shard's leader.
    // - Unsteady: restarting too often.
    CopiesMarked, CopiesConfirmed, ShardHasMarkedReplica, CannotDrainBecause, ConfirmedWorkerChanged, ConfirmedWorkerUnknown,
    ConfirmedWorkerNotServing, ConfirmedShardChanged, ConfirmedShardUnchecked, ConfirmedShardStopped, BasicWorkerInShard,
    WorkersBasic, DeciderReportsMembers, DeciderMayUseSpare, CollectionProtected, CollectionUnprotected, CollectionIsProtected,
    TooFewWorkersForCollection, RequestedByOperator, CancelledByOperator, ShardNotFound, ShardNotIntact, NoMoveToCancel,
    RemovalAlreadyServed, MoveAlreadyRolledBack, CancelWouldLoseCopy, DeciderMoveEndedLately,
    PlanFullDisk, PlanCrowdedZone, PlanCrowdedRack, WorkersUnsteady, DeciderSteady, DeciderUnsteady, WorkersWithoutSpace,
    DeciderHasSpace, DeciderSpacePromised, DeciderNoSpace, DeciderAvoidedAfterFailedStart,

    // These codes were added at feature level 4.
    MembersNotHeardSinceMove, TooFewProvenCopies,
    PoorIndexFound, IndexGoodAgain, ConfirmedIndexPoor,
    WorkerRelocated, WorkerResized, LocationOfWorker, SizeOfWorker, PlanLopsidedCollection, DrainEnded, RulesChanged, DiskHasRoomAgain,
    WorkerChangedSincePlan,

    // The remaining codes were added at feature level 5. Add new codes at the end.
    SecondVoterAlone,
    CopiesStale,
    RemovalAwaitsScrub, RemovalWouldLoseVectors, LossAccepted, ConfirmedCopyOutdated,
    TooFewTakePart, ReplicaTakesNoPart, SourceInCachedRoutes,
    AllReplicasMarked, LossNoLongerAccepted,
}
