namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>
/// Identifies a message, independently of its wording. To see what a code means, look up its text in
/// <see cref="EnglishMessages"/>. Never rename a code or change the meaning of its arguments: from feature level
/// <see cref="Upgrades.Level2.CodedMessages"/> onwards, codes are persisted by name.
/// </summary>
/// <remarks>
/// The oldest codes are grouped by subject, and later codes by the feature level that added them. Keep that order:
/// <see cref="CodedMessage.ToFeatureLevel"/> relies on it. A name that is unclear or uses an older term has a note.
/// </remarks>
internal enum MessageCode
{
    // Fragments that are embedded in other messages.
    ListItemWithCount,
    MoveKindRepair, MoveKindFillUp, MoveKindDrain, MoveKindRule, MoveKindTrim, MoveKindRebalance,
    MoveOfShard, MoveFrom, MoveTo, MoveFromTo,
    SplitOfShard, MergeOfShards, ReshapeCopying, ReshapeSealing, OneShard, TwoShards,

    // Why workers cannot get a replica. Each text is printed after a number of workers, as in "2 unhealthy". When a
    // drain is rejected, the reasons are listed in this order.
    WorkersAgainstRules, WorkersBusy,
    WorkersStaying, // They are draining or in maintenance.
    WorkersThatFailed, WorkersFormerMembers, WorkersHavingShard, WorkersJoining, WorkersInReserve,
    WorkersOfAnotherHistory, // They run a shard that was never assigned to them.
    WorkersSearchOnly, WorkersTooClose, WorkersUnhealthy, WorkersWithFullDisk,

    // Each decider's reason for accepting or rejecting a worker.
    DeciderAlive, DeciderSilent, DeciderDisk,
    DeciderStartsWell, DeciderStartFailed,
    DeciderNeverMember, DeciderFormerMember, DeciderAddressInUse,
    DeciderOwnHistory, // The worker runs no strange shard.
    DeciderStrangeShard,
    DeciderNotHeardYet, DeciderJoined,
    DeciderNothingOfShard, DeciderHasShard,
    DeciderMovesInFlight, TooManyMovesIntoZone,
    DeciderSearchOnly, DeciderHoldsReplicas,
    DeciderLacks, // The worker breaks a rule of the collection. A Lacks... code says which.
    DeciderHasAll, // The worker meets all rules of the collection.
    DeciderMayUseLast, // A necessary move may use the shard's last spare worker.
    DeciderUnused, // Balancing must leave one spare worker unused.
    DeciderSpread, DeciderTooClose,
    DeciderDraining, DeciderInMaintenance,
    DeciderStays, // The worker is neither draining nor in maintenance.
    LacksCapability,
    LacksOtherZone, // The worker is in a zone that the collection avoids.
    LacksZones,

    // Placement.
    NoWorkerRegistered,
    ReplicasPlaced, ReplicasPlacedInZones, FewerReplicasPlaced, FewerReplicasPlacedInZones,
    ShardImported, CannotDrain,
    ShardMayNotGo, // Why the eligible workers are ruled out for one shard.

    // The risk that a new replica is empty or incomplete.
    WorkersWithoutCopy, // A new copy on them might be empty.
    DeciderCopy, // The move does not risk an empty copy.
    CopyUnproven,
    NewCopyIncomplete, // The new copy is not proven.
    CannotDrainCopies,

    // The length of assignment lists.
    WorkersWithFullList, DeciderListHasRoom, DeciderListFull,

    // The cluster.
    FeatureLevelRaised, FeatureLevelTooLow,
    Frozen, ClusterFrozen,
    ClusterThawed, // The freeze has ended.
    ClusterThawedByForce, ClusterStaysFrozen, ClusterNotFrozen, FreezeEndsWithImport, FreezeObstacles,
    TwoFreezeObstacles,
    // "Later" means newer than the driver's state.
    LaterWorkerSeen, LaterShardSeen, LaterShardEpochSeen,
    BackupBeingRestored, BackupBeingRestoredBecause, RestoredFromBackup, RestoredFromBackupBecause,
    LeadersUnheard, // Some shard leaders have not reported since the freeze.
    MembersForeign, // Some shard leaders report members that cannot be adopted.
    UnknownShardsRun, MemberNotKnown,
    MemberCannotBeOne, // A reported member is not allowed to hold a replica.
    TooFewMembers, GroupAdopted,
    CounterUsedUp,
    // The names of the counters in CounterUsedUp.
    NextWorkerIdName, NextShardIdName, NextRerankerIdName, AssignmentsEpochName, RevisionName, HighestShardEpochName,
    EpochOfShardName,
    ClusterInitializedBefore,
    SchedulingPaused, SchedulingPausedBecause, SchedulingResumed,
    LaterStateSeenAt, WorkerShowsLaterState,
    ShardsClaimed, // Some shards have an unconfirmed leader that is not one of their replicas.

    // Restoring a backup.
    RestoreGivenUp, RestoreGivenUpBecause,
    RestoreWentOn, // The restore has already reached a later part.
    RestoreNotUnderWay, OtherRestoreUnderWay,
    RestorePartNotDue, // The part is out of order.
    BackupTooLarge, RestorePartsMissing, BackupCannotBeRestored, ClusterRestored,
    ClusterNotBorn, // The cluster is not initialized.
    ClusterNotNew,
    BackupPartsDiffer, BackupNotCompressed,
    BackupNeverBorn, // The backup's cluster was never initialized.
    BackupCounterIsZero,
    BackupWorkerIdTooHigh, BackupShardIdTooHigh, BackupRerankerIdTooHigh,
    BackupShardUnaware, // A shard does not list a worker that holds it.
    BackupShardWithoutCollection,
    BackupWorkerUnaware, // A worker does not list a shard that is on it.

    // Importing from another driver.
    ImportUnderWay,
    ImportedResumeLater, // Scheduling should be resumed once all workers use this driver.
    ClusterImported, ImportPartNotNext, ImportDuringRestore, ImportIntoUsedCluster,
    ImportedWorkerTwice, ImportedRerankerTwice, ImportedCollectionTwice, ImportedShardTwice,
    ImportedReplicaWithoutWorker,
    ImportTooManyWorkers, ImportTooManyCollections, ImportTooManyShards,

    // Collections.
    CollectionNotFound, CollectionExists, CollectionNotCreated, CollectionNotDeleted,
    TooManyCollections, ListTooLong, TooManyShardsForCollection, TooManyShards, ShardIdsUsedUp, NoWorkerForCollection,
    CollectionCreated, CollectionDeleted,
    CollectionPlacementSet, PlacementWithCapabilities, PlacementInZones, PlacementNotInZones,

    // Workers and rerankers.
    WorkerNotFound, WorkerForgotten, RetiredWorkerForgotten,
    DiskLossNotDeclared, DiskDeclaredLost, WorkerRetired, OtherDiskAtAddress,
    HeartbeatOfRetired, HeartbeatOfRemoved, HeartbeatOfUnknown,
    MaintenanceOutOfRange, MaintenanceWithoutDisk, MaintenanceEnded, MaintenanceBegun,
    WorkerUnhealthy, WorkerBack, WorkerBackFromDown, WorkerDown,
    WorkerDraining, WorkerNotDrained, WorkerUndrained, WorkerNotRemoved, WorkerRemoved,
    HoldsReplicasDraining, HoldsCopiesDown, HoldsReplicasDown, HoldsReplicas,
    NoIdForWorker, TooManyWorkers,
    WorkerRegistered, WorkerRegisteredAgain, WorkerRegisteredAndBack, WorkerRegisteredElsewhere,
    WorkerCannotBecome, // A worker that holds replicas cannot become search-only.
    RerankerNotFound, NoIdForReranker, TooManyRerankers,
    WorkersHanging, DeciderHanging, DeciderServing, ReplicasHung, ReplicasServeAgain,

    // Moves.
    MoveBegun, MoveCompleted, MoveGivenUp, MoveRolledBack, MoveChanged,
    // A move's reason, followed by what has happened to the move since.
    ReasonRolledBack, ReasonChanged,
    NewReplicaCaughtUp, ReplicaLeft,
    ReplicaLeftBut, // The source has left the group, but the move cannot go on.
    ReplacedWorkerBack,
    NothingMoved, MovesNotReviewed, ShardGone, WorkerGone, PlanOutdated, MoveWithoutWorkers, NoReplicaToMove,
    TargetGone, TargetDied, TargetDraining, TargetSearchOnly,
    ReplicaDiedFirst, LeaderDidNotReport, WorkerDied, MemberNotReported, TargetHangs, SourceBack, ReplicaDiedInstead,
    CollectionOfShardDeleted, MoveUnderWay, ShardBeingReshaped, ShardNeverLed,
    TooManyMoves, TooManyMovesOfLeader, TooManyMovesOfWorker,

    // What a move waits for.
    NoMoveUnderWay, WaitsForMember, WaitsForRemoval,
    TargetSilent, TargetNotRunning, ReplicaSilent, NoReplicaToSpare,
    SourceNotDown, SourceCutOff, NoLiveMajority, TooFewWithoutSource,
    NewcomerUnproven, // The new replica has yet to show that it has caught up.
    NoServingLeader,
    LeaderWithoutList, // The shard's leader gets no assignment list.
    LeaderBusy,
    CatchUpNotRunning, CatchUpByTime, CatchUpProgress,

    // Splits and merges.
    NothingReshaped, ReshapesNotReviewed, ReshapeBegun, ReshapeCompleted, ReshapeGivenUp,
    TooManyReshapes, ReshapeFailedLately, ReplicaOfShardSilent, WorkerCannotSplit,
    ReplicasWantedFirst, // The replica count must first match the replication factor.
    ShardServesNoKeys, ShardsNotNeighbours, ShardHasOneKey,
    CollectionHasMostShards, // The collection has the maximum number of shards.
    ShardNoOrigin, // The shard is not an origin of the split or merge.
    ReplicaOfShardDied, ReshapeTookTooLong,
    SuccessorUnled, // The successor has no leader yet.
    SuccessorNotFollowing, SuccessorIncomplete,
    NextHeartbeat, // The split or merge waits only for the next heartbeat.
    ReplicaMightLackVectors,

    // Shards.
    LeadersNotMoved, ShardsNotReplaced, NoWorkerForShards,
    UnledShardReplaced, // A shard that could not elect a leader was replaced.

    // The planners' reasons for moves, splits and merges.
    PlanManyReplicas, PlanDeadReplica, PlanMoreDead, PlanFewerWanted, PlanReplicasWanted,
    PlanLack, // The source breaks a rule of the collection.
    PlanTarget,
    PlanBytes, PlanQueries, PlanHotShard, PlanLightTarget, PlanExchange,
    PlanReturn, // The second move of an exchange.
    PlanSplitByVectors, PlanSplitByBytes, PlanSplitByQueries, PlanMerge,
    SizeInKib, SizeInMib, SizeInGib, SizeInTib, QueryRate,

    // These codes were added at feature level 3 (see CodedMessage.ToFeatureLevel).
    CopiesMarked, CopiesConfirmed, ShardHasMarkedReplica, CannotDrainBecause,
    // Each Confirmed... code is a refusal to confirm a worker.
    ConfirmedWorkerChanged, ConfirmedWorkerUnknown, ConfirmedWorkerNotServing, ConfirmedShardChanged,
    ConfirmedShardUnchecked, ConfirmedShardStopped,
    BasicWorkerInShard, WorkersBasic, DeciderReportsMembers,
    DeciderMayUseSpare, // Balancing may use the shard's last spare worker.
    CollectionProtected, CollectionUnprotected, CollectionIsProtected, TooFewWorkersForCollection,
    RequestedByOperator, CancelledByOperator, ShardNotFound, ShardNotIntact, NoMoveToCancel,
    RemovalAlreadyServed, // The shard's leader was already told to remove the source.
    MoveAlreadyRolledBack, CancelWouldLoseCopy, DeciderMoveEndedLately,
    PlanFullDisk, PlanCrowdedZone, PlanCrowdedRack,
    // "Unsteady" means that a worker restarts too often.
    WorkersUnsteady, DeciderSteady, DeciderUnsteady,
    WorkersWithoutSpace, DeciderHasSpace,
    DeciderSpacePromised, // Moves in progress may fill the worker's disk.
    DeciderNoSpace,
    DeciderAvoidedAfterFailedStart,

    // These codes were added at feature level 4.
    MembersNotHeardSinceMove, TooFewProvenCopies,
    PoorIndexFound, IndexGoodAgain, ConfirmedIndexPoor,
    WorkerRelocated, WorkerResized, LocationOfWorker, SizeOfWorker,
    PlanLopsidedCollection, DrainEnded, RulesChanged, DiskHasRoomAgain, WorkerChangedSincePlan,

    // These codes were added at feature level 5.
    SecondVoterAlone, // A shard gets a second replica only if a third can follow.
    CopiesStale,
    RemovalAwaitsScrub, RemovalWouldLoseVectors, LossAccepted, ConfirmedCopyOutdated,
    TooFewTakePart, ReplicaTakesNoPart, SourceInCachedRoutes,
    AllReplicasMarked, LossNoLongerAccepted,

    // These codes were added at feature level 9.
    FreezeDeclared, FreezeDeclaredBecause,
    OldWorkerReported, OldDiskSeen, OldBackupFound, StateSeemsLost, LostIdsSkipped, NoIdForUsedDisk,

    // These codes were added at feature level 10.
    LeaderReportsNoIndex, LeaderIndexUnknown, NewCopyAwaitsScrub,
    KnownDiskUsed, HeartbeatOfLostState,

    // This code was added at feature level 11.
    RemovalAwaitsUptime,

    // These codes were added at feature level 12.
    OwnBackupAhead, BackupIdsSkipped,
    DotNotAnnounced, TooFewWorkersPresent,
    PlanCrowdedHost, DeciderSameHost,
    DiskLostCostsMajority, DiskLostCostsLastCopy, RegistrationWithoutData, DiskDeclaredSound, DiskNotInQuestion,
    RemovalAwaitsDeadWorker,
    NameRevoked, TooManyRevocations,
    NodeAdded, NodeRemoved, NodeReadmitted, LeadershipHandedOver,
    DeciderMayReturn, ReturnNeedsProof, NewNodeNotRunning, NodeIdMayBeUsed, NodeIdAdopted, RegistrationWithoutRejoin,
    WorkerListTooLong, RerankerListTooLong, CollectionListTooLong, SearchOnlyListFull, SearchOnlyListTooLong,

    // These codes were added at feature level 13.
    GroupNotVerified, WorkersAwaitingGroup, DeciderGroupVerified,
    ConfirmedAfterEvent, RemovalAwaitsConfirmation,
    RegistrationWithOtherDisk, DiskStillWorks,
    RestartIdsSkipped, NoMajorityPresent,
    MoveKindCopyRepair, PlanDamagedCopy, RepairRequested, RepairRequestedWithLoss, RepairWithdrawn,
    RepairMayLoseWrites, RepairNeedsRequest, RepairOfOldMark, RepairOfRelapse, RepairNeedsSpare,
    RepairAwaitsMember, RepairAwaitsProof, RepairAwaitsHandOver, RepairAwaitsMaintenance, RepairAwaitsWrite,
    MarkedLeaderWouldSend, TooManyRemovalsFirst, RepairOfSoundCopy, RepairNeedsFullSnapshots, RepairWithoutWorker,
    RepairAwaitsScrub, RepairWithoutFillUp, RepairWithoutSoundCopies, RepairNeedsThreeReplicas, RepairNeedsLevel,
    RepairRequestEnded, RepairAwaitsHeartbeat, RepairAwaitsMove,
    TooManyCopiesOfWorker, TooManyCopiesIntoZone, TooManyNewVoters,
    PromotionAwaitsLearner, PromotionAwaitsMajority, ShardHasLearner, LearnerPromoted, RegistrationWithoutLearner,
    ListOfMemberFull, DrainDoesNotFit,
    WorkerDecommissioning, WorkerDecommissioned,
    CountsDiffer, CountsDifferInShards,
    SplitRequested, PlanRequestedSplit, SplitOfShardIntoMany, SplitCalledOff, SplitCancelled,
    SplitUnderWay, SplitNeedsMultiple, SplitNeedsFanOut, WorkersCannotSplit, WorkersReportNoCounts, DisksTooFullToSplit,
    MergeNeedsSameWorkers, SplitOfDamagedShard, SplitAwaitsScrub, ReshapeAwaitsBackup,
    SealedCopiesUnequal, SuccessorUncounted, SuccessorsDoNotAddUp, ThawWouldDeleteCollections,
    MajorityLost, LastRouteLost, OutageSpread, RouteRegained, OutageEnded, OutageEndedByDeletion,
    OutageCollections, OutageWorkers, OutageLength, SettingsChanged, SettingChanged, DrainCompleted, LeaderElected,
    NameAdmitted, NameNotRevoked, RevocationsAdopted,

    // The remaining codes were added at feature level 14. Add new codes at the end.
    CopyGivenUp, TargetOutvoted, TooManyStoppedGroups,
    WorkersWithoutSplit, DeciderKnowsLog, ShardNeedsSplit, RegistrationWithoutSplit, CountsOfZeroDoubted,
    SealAwaitsWorker, SealAwaitsRoutes, DisksMayBeTooFullToSplit, SplitOverfillsSearchList,
    WorkerChangedPool, AddressChangedPool, CollectionChangedPool, CollectionBeganInPool, LacksPool, UnknownPool,
    TooManyPools, TooManyPoolMembers, RetiredWorkerInNoPool, SearchOnlyWorkerInNoPool, MemberNamedByGrpcAddress,
    PoolTooSmall, PoolSpreadsWorse, PoolHarmToCollection, PoolHarmToNewCollections,
    PoolDomainZone, PoolDomainRack, PoolDomainHost, PoolHarmToShard,
    NodeLost, NodeReturned, CollectionCreatedWithOneShard,
}
