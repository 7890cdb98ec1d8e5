using System.Globalization;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// The sentences that commit 646f625 writes into the replicated state, byte for byte. Its log entries must replay to
/// the same state, so never change a word here.
/// </summary>
/// <remarks>
/// The sentences predate the glossary. <see cref="EnglishMessages"/> has today's wording of each code, with the same
/// arguments. "{0}" is the first argument, and "{0:q}" is that argument in quotes.
/// </remarks>
internal static class Level1Messages
{
    private const int LongestQuote = 64;

    public static MessageTable Table { get; } = new(Quote,
    [
        // Fragments that are embedded in other messages.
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

        // Why workers cannot get a replica. Each text follows a number of workers, as in "2 unhealthy".
        (MessageCode.WorkersAgainstRules, "against the collection's rules"),
        (MessageCode.WorkersBusy, "busy with moves"),
        (MessageCode.WorkersStaying, "draining or in maintenance"),
        (MessageCode.WorkersThatFailed, "failed lately"),
        (MessageCode.WorkersFormerMembers, "former members"),
        (MessageCode.WorkersHavingShard, "having the shard"),
        (MessageCode.WorkersJoining, "joining"),
        (MessageCode.WorkersInReserve, "kept in reserve"),
        (MessageCode.WorkersOfAnotherHistory, "running shards of another history"),
        (MessageCode.WorkersSearchOnly, "search_only"),
        (MessageCode.WorkersTooClose, "too close to other replicas"),
        (MessageCode.WorkersUnhealthy, "unhealthy"),
        (MessageCode.WorkersWithFullDisk, "with a nearly full disk"),

        // Each decider's reason for accepting or rejecting a worker.
        (MessageCode.DeciderAlive, "worker {0} is alive"),
        (MessageCode.DeciderSilent, "worker {0} is silent for {1} s"),
        (MessageCode.DeciderDisk, "the disk of worker {0} is {1} % full, less than {2} % is needed"),
        (MessageCode.DeciderStartsWell, "nothing failed to start on worker {0} lately"),
        (MessageCode.DeciderStartFailed, "a shard did not start on worker {0} lately: shard {1} is not put there for {2} min after it was that one, and nothing is balanced there for {3} min"),
        (MessageCode.DeciderNeverMember, "worker {0} was never a member of the group of shard {1}"),
        (MessageCode.DeciderFormerMember, "worker {0} at {1} was a member of the group of shard {2} before, itself or by its address, and a group takes nobody back"),
        (MessageCode.DeciderOwnHistory, "worker {0} runs nothing that it was not given"),
        (MessageCode.DeciderStrangeShard, "worker {0} runs shard {1}, which was never given to it"),
        (MessageCode.DeciderNotHeardYet, "worker {0} has registered and not sent a heartbeat yet"),
        (MessageCode.DeciderJoined, "worker {0} has joined"),
        (MessageCode.DeciderNothingOfShard, "worker {0} has nothing of shard {1}"),
        (MessageCode.DeciderHasShard, "worker {0} has shard {1} already"),
        (MessageCode.DeciderMovesInFlight, "{0} moves are on their way, {1} of them to or from worker {2}"),
        (MessageCode.TooManyMovesIntoZone, "zone '{0}' has {1} moves on their way, which is the most"),
        (MessageCode.DeciderSearchOnly, "worker {0} only serves searches"),
        (MessageCode.DeciderHoldsReplicas, "worker {0} holds replicas"),
        (MessageCode.DeciderLacks, "worker {0} lacks {1}, which collection '{2}' asks for"),
        (MessageCode.DeciderHasAll, "worker {0} has what collection '{1}' asks for"),
        (MessageCode.DeciderMayUseLast, "what has to be done may use the last candidate"),
        (MessageCode.DeciderUnused, "{0} workers were never members of the group of shard {1}, balancing leaves one of them for the day when a replica dies"),
        (MessageCode.DeciderSpread, "worker {0} would share its zone with {1} and its rack with {2} other replicas"),
        (MessageCode.DeciderTooClose, "worker {0} would share its zone with {1} and its rack with {2} other replicas, more than now"),
        (MessageCode.DeciderDraining, "worker {0} is draining"),
        (MessageCode.DeciderInMaintenance, "worker {0} is in maintenance"),
        (MessageCode.DeciderStays, "worker {0} is neither draining nor in maintenance"),
        (MessageCode.LacksCapability, "capability '{0}'"),
        (MessageCode.LacksOtherZone, "a zone other than '{0}'"),
        (MessageCode.LacksZones, "one of the zones {0}"),

        // Placement.
        (MessageCode.NoWorkerRegistered, "no worker has registered"),
        (MessageCode.ReplicasPlaced, "{0} of {1} replicas: least loaded of {2} eligible workers"),
        (MessageCode.ReplicasPlacedInZones, "{0} of {1} replicas in {3} zones: least loaded of {2} eligible workers"),
        (MessageCode.FewerReplicasPlaced, "{0} of {1} replicas: least loaded of {2} eligible workers, more are not eligible"),
        (MessageCode.FewerReplicasPlacedInZones, "{0} of {1} replicas in {3} zones: least loaded of {2} eligible workers, more are not eligible"),
        (MessageCode.ShardImported, "imported from {0}"),
        (MessageCode.CannotDrain, "worker '{0}' cannot be drained: {1} of its {2} replicas have nowhere to go, first that of shard {3} on workers {4}. Of the other workers {5} can take replicas ({6}){7}: add a worker"),
        (MessageCode.ShardMayNotGo, "; shard {0} may not go to {1} of them"),

        // Freezing.
        (MessageCode.Frozen, "{0} while the cluster is frozen: {1}"),
        (MessageCode.ClusterFrozen, "the cluster is frozen: {0}"),
        (MessageCode.ClusterThawed, "the cluster is frozen no more, after {0} s: {1} shards took over the members that their leaders reported; the next worker is {2}, the next shard {3}"),
        (MessageCode.ClusterThawedByForce, "the cluster is frozen no more, after {0} s, by force: {1} shards took over the members that their leaders reported; the next worker is {2}, the next shard {3}"),
        (MessageCode.ClusterStaysFrozen, "the cluster stays frozen: {0}"),
        (MessageCode.ClusterNotFrozen, "the cluster is not frozen"),
        (MessageCode.FreezeEndsWithImport, "{0}: it ends by itself when all has come; import anew if it was cut short"),
        (MessageCode.FreezeObstacles, "{0}. Wait for them, restore a newer backup, or force it and lose what only they hold"),
        (MessageCode.TwoFreezeObstacles, "{0}; {1}"),
        (MessageCode.LaterWorkerSeen, "a heartbeat of worker {0} shows worker {1}, which this state has not come to yet: it is older than the world"),
        (MessageCode.LaterShardSeen, "a heartbeat of worker {0} shows shard {1}, which this state has not come to yet: it is older than the world"),
        (MessageCode.LaterShardEpochSeen, "a heartbeat of worker {0} shows shard epoch {1}, which this state has not come to yet: it is older than the world"),
        (MessageCode.BackupBeingRestored, "a backup is being restored"),
        (MessageCode.BackupBeingRestoredBecause, "a backup is being restored: {0}"),
        (MessageCode.RestoredFromBackup, "it was restored from a backup"),
        (MessageCode.RestoredFromBackupBecause, "it was restored from a backup: {0}"),
        (MessageCode.LeadersUnheard, "leaders of {0} shards have not said since the freeze who their members are, first that of shard {1}, which was on workers {2}"),
        (MessageCode.MembersForeign, "leaders of {0} shards report members that this state cannot take over, first that of shard {1}: {2}"),
        (MessageCode.UnknownShardsRun, "workers run shards that this state never had, up to shard {0}: they would delete them"),
        (MessageCode.MemberNotKnown, "{0}, of which worker {1} is not known here"),
        (MessageCode.MemberCannotBeOne, "{0}, of which worker {1} cannot be one"),
        (MessageCode.TooFewMembers, "only {0}, where this state has {1}"),
        (MessageCode.GroupAdopted, "shard {0} is on workers {1}, as its leader reported, and not on {2}, as this state had it"),

        // The counters of the cluster, its initialization, and pauses of scheduling.
        (MessageCode.CounterUsedUp, "its {0}, {1}, cannot be raised by {2}: beyond {3} there are none"),
        (MessageCode.NextWorkerIdName, "next worker id"),
        (MessageCode.NextShardIdName, "next shard id"),
        (MessageCode.NextRerankerIdName, "next reranker id"),
        (MessageCode.AssignmentsEpochName, "assignments epoch"),
        (MessageCode.RevisionName, "revision"),
        (MessageCode.HighestShardEpochName, "highest shard epoch"),
        (MessageCode.EpochOfShardName, "epoch of shard {0}"),
        (MessageCode.ClusterInitializedBefore, "cluster {0} was initialized before, as {1}"),
        (MessageCode.SchedulingPaused, "{0} is paused"),
        (MessageCode.SchedulingPausedBecause, "{0} is paused: {1}"),
        (MessageCode.SchedulingResumed, "{0} is resumed"),

        // Restoring a backup.
        (MessageCode.RestoreGivenUp, "the restore of a backup was given up"),
        (MessageCode.RestoreGivenUpBecause, "the restore of a backup was given up: {0}"),
        (MessageCode.RestoreWentOn, "restore {0} has gone on to part {1}"),
        (MessageCode.RestoreNotUnderWay, "restore {0} is not under way: it was finished or given up"),
        (MessageCode.OtherRestoreUnderWay, "restore {0} is not under way: it was finished or given up, and restore {1} is"),
        (MessageCode.RestorePartNotDue, "part {0} is not due: the next one is {1}"),
        (MessageCode.BackupTooLarge, "the backup is too large: at most {0} compressed bytes in {1} parts can be restored"),
        (MessageCode.RestorePartsMissing, "{0} of {1} parts of the backup have come"),
        (MessageCode.BackupCannotBeRestored, "the backup cannot be restored: {0}"),
        (MessageCode.ClusterRestored, "restored from a backup of cluster {0} ({1}) at revision {2}: {3} workers, {4} collections, {5} shards; every counter and epoch is {6} higher, and the cluster is frozen"),
        (MessageCode.ClusterNotBorn, "the cluster is not born yet: try again once it has a leader"),
        (MessageCode.ClusterNotNew, "cluster {0} is not new: its next worker is {1}, its next shard {2}, its next reranker {3}, and all must be 1. A backup is restored only into a cluster that never had anything of its own: start one with empty data directories"),
        (MessageCode.BackupPartsDiffer, "the parts that came have SHA-256 {0}, not {1}"),
        (MessageCode.BackupNotCompressed, "it is not compressed by gzip: {0}"),
        (MessageCode.BackupNeverBorn, "it is of a cluster that was never born"),
        (MessageCode.BackupCounterIsZero, "a counter is 0"),
        (MessageCode.BackupWorkerIdTooHigh, "its worker {0} is not below its next worker id, {1}"),
        (MessageCode.BackupShardIdTooHigh, "its shard {0} is not below its next shard id, {1}"),
        (MessageCode.BackupRerankerIdTooHigh, "its reranker {0} is not below its next reranker id, {1}"),
        (MessageCode.BackupShardUnaware, "its worker {0} holds shard {1}, which knows nothing of it"),
        (MessageCode.BackupShardWithoutCollection, "its shard {0} belongs to a collection that is not there"),
        (MessageCode.BackupWorkerUnaware, "its shard {0} is on worker {1}, which knows nothing of it"),

        // Importing from another driver.
        (MessageCode.ImportUnderWay, "an import from {0} is on its way, part {1} of {2} has come"),
        (MessageCode.ImportedResumeLater, "imported from {0}: resume when all workers have come over"),
        (MessageCode.ClusterImported, "imported from {0}: {1} workers, {2} rerankers, {3} collections, {4} shards; shard epochs are {5} higher, the next worker is {6}, the next shard {7}; scheduling is paused"),
        (MessageCode.ImportPartNotNext, "part {0} of the import is not the next one: begin it anew"),
        (MessageCode.ImportDuringRestore, "a backup is being restored into this cluster"),
        (MessageCode.ImportIntoUsedCluster, "the cluster is not empty: it has {0} workers and {1} collections, and has given ids up to worker {2} and shard {3}; import into one with empty data directories"),
        (MessageCode.ImportedWorkerTwice, "worker {0} at {1} came before, as worker {2} at {3}"),
        (MessageCode.ImportedRerankerTwice, "reranker {0} at {1} came before, as reranker {2} at {3}"),
        (MessageCode.ImportedCollectionTwice, "collection {0:q} came before"),
        (MessageCode.ImportedShardTwice, "shard {0} came before, in collection {1:q}"),
        (MessageCode.ImportedReplicaWithoutWorker, "shard {0} has a replica on worker {1}, which is unknown, unhealthy or only serves searches"),
        (MessageCode.ImportTooManyWorkers, "the cluster would have {0} workers, at most {1} are allowed: raise max_workers"),
        (MessageCode.ImportTooManyCollections, "the cluster would have {0} collections, at most {1} are allowed: raise max_collections"),
        (MessageCode.ImportTooManyShards, "the cluster would have {0} shards, at most {1} are allowed: raise max_shards"),

        // Collections.
        (MessageCode.CollectionNotFound, "collection {0:q} not found"),
        (MessageCode.CollectionExists, "collection {0:q} already exists"),
        (MessageCode.CollectionNotCreated, "collection {0:q} cannot be created"),
        (MessageCode.CollectionNotDeleted, "collection {0:q} cannot be deleted"),
        (MessageCode.TooManyCollections, "the cluster has {0} collections, at most {1} are allowed"),
        (MessageCode.TooManyShardsForCollection, "the cluster has {0} shards and a collection needs {1}, at most {2} are allowed"),
        (MessageCode.TooManyShards, "the cluster has {0} shards, at most {1} are allowed"),
        (MessageCode.ShardIdsUsedUp, "shard ids are used up: the highest is {0}"),
        (MessageCode.NoWorkerForCollection, "no worker is eligible for replicas of collection {0:q}: {1}"),
        (MessageCode.CollectionCreated, "collection {0:q} was created with {1} shards, {2} to {3}"),
        (MessageCode.CollectionDeleted, "collection {0:q} was deleted, its shards leave the workers"),
        (MessageCode.CollectionPlacementSet, "collection {0:q} wants {1} replicas a shard{2}{3}{4}"),
        (MessageCode.PlacementWithCapabilities, ", with {0}"),
        (MessageCode.PlacementInZones, ", in zones {0}"),
        (MessageCode.PlacementNotInZones, ", not in zones {0}"),

        // Workers and rerankers.
        (MessageCode.WorkerNotFound, "worker '{0}' not found"),
        (MessageCode.WorkerForgotten, "worker {0} is forgotten: it holds no replicas and was silent for long"),
        (MessageCode.RetiredWorkerForgotten, "worker {0} is forgotten: it holds no replicas and its id is retired"),
        (MessageCode.DiskLossNotDeclared, "worker '{0}' cannot be declared to have lost its disk"),
        (MessageCode.DiskDeclaredLost, "an operator declared the disk of worker {0} lost"),
        (MessageCode.WorkerRetired, "worker {0} is retired: {1}; its {2} replicas are to be replaced"),
        (MessageCode.OtherDiskAtAddress, "a worker came to {0} with data disk {1:q} in place of {2:q}"),
        (MessageCode.HeartbeatOfRetired, "worker '{0}' lost its disk and its id is retired: it must register again and gets a new one"),
        (MessageCode.HeartbeatOfRemoved, "worker '{0}' was removed by an operator: it must register again"),
        (MessageCode.HeartbeatOfUnknown, "worker '{0}' is not registered: it must register before it sends heartbeats"),
        (MessageCode.MaintenanceOutOfRange, "until_unix_ms {0} must be 0, or later than now, {1}, by at most {2} ms (7 days)"),
        (MessageCode.MaintenanceWithoutDisk, "worker {0} has lost its disk: there is nothing to keep in place"),
        (MessageCode.MaintenanceEnded, "worker {0} is in maintenance no more"),
        (MessageCode.MaintenanceBegun, "worker {0} is in maintenance for {1} s: its replicas stay in place"),
        (MessageCode.WorkerUnhealthy, "worker {0} is unhealthy: silent for {1} s"),
        (MessageCode.WorkerBack, "worker {0} is heard from again after {1} s"),
        (MessageCode.WorkerBackFromDown, "worker {0} is heard from again after {1} s and is not down any more"),
        (MessageCode.WorkerDown, "worker {0} is down: silent for {1} s, its {2} replicas are to be replaced"),
        (MessageCode.WorkerDraining, "worker {0} is draining: its {1} replicas are to leave it"),
        (MessageCode.WorkerUndrained, "worker {0} is draining no more: it keeps {1} replicas"),
        (MessageCode.WorkerNotRemoved, "worker '{0}' cannot be removed"),
        (MessageCode.WorkerRemoved, "worker {0} was removed by an operator"),
        (MessageCode.HoldsReplicasDraining, "worker '{0}' still holds {1} replicas, of shard {2} among others: it is draining, wait until they have left"),
        (MessageCode.HoldsReplicasDown, "worker '{0}' still holds {1} replicas, of shard {2} among others: it is down, wait until they are replaced"),
        (MessageCode.HoldsReplicas, "worker '{0}' still holds {1} replicas, of shard {2} among others: drain it first"),
        (MessageCode.NoIdForWorker, "no id can be given to the new worker at raft_address {0:q}"),
        (MessageCode.TooManyWorkers, "the cluster has {0} workers, at most {1} are allowed"),
        (MessageCode.WorkerRegistered, "worker {0} registered: gRPC {1}, raft {2}"),
        (MessageCode.WorkerRegisteredAgain, "worker {0} registered again: gRPC {1}, raft {2}"),
        (MessageCode.WorkerRegisteredAndBack, "worker {0} registered again and is back: gRPC {1}, raft {2}"),
        (MessageCode.WorkerRegisteredElsewhere, "worker {0} registered again, its gRPC address was {3}: gRPC {1}, raft {2}"),
        (MessageCode.WorkerCannotBecome, "worker {0} holds {1} replicas and cannot become {2}"),
        (MessageCode.RerankerNotFound, "reranker '{0}' not found: it must register"),
        (MessageCode.NoIdForReranker, "no id can be given to the new reranker at grpc_address {0:q}"),
        (MessageCode.TooManyRerankers, "the cluster has {0} rerankers, at most {1} are allowed"),

        // Moves.
        (MessageCode.MoveBegun, "{0} begun: {1}"),
        (MessageCode.MoveCompleted, "{0} completed after {1} s: {2}"),
        (MessageCode.MoveGivenUp, "{0} given up after {1} s: {2}"),
        (MessageCode.MoveRolledBack, "{0} is rolled back: {1}"),
        (MessageCode.MoveChanged, "{0} is changed: {1}"),
        (MessageCode.ReasonRolledBack, "{0}; rolled back: {1}"),
        (MessageCode.ReasonChanged, "{0}; changed: {1}"),
        (MessageCode.NewReplicaCaughtUp, "the new replica has caught up"),
        (MessageCode.ReplicaLeft, "the replica has left its group"),
        (MessageCode.ReplicaLeftBut, "the replica has left its group, but {0}"),
        (MessageCode.ReplacedWorkerBack, "the worker that was to be replaced came back"),
        (MessageCode.NothingMoved, "nothing can be moved"),
        (MessageCode.MovesNotReviewed, "moves are not decided about"),
        (MessageCode.ShardGone, "shard {0} is gone"),
        (MessageCode.WorkerGone, "worker {0} is gone"),
        (MessageCode.PlanOutdated, "shard {0} is at epoch {1}, the plan assumes {2}"),
        (MessageCode.MoveWithoutWorkers, "the move of shard {0} names neither source nor target"),
        (MessageCode.NoReplicaToMove, "worker {0} has no replica of shard {1}"),
        (MessageCode.TargetGone, "worker {0}, which was to get the replica, is gone"),
        (MessageCode.TargetDied, "worker {0}, which was to get the replica, died"),
        (MessageCode.TargetDraining, "worker {0}, which was to get the replica, is draining"),
        (MessageCode.TargetSearchOnly, "worker {0}, which was to get the replica, only serves searches now"),
        (MessageCode.ReplicaDiedFirst, "the replica on worker {0} died and has to be replaced first"),
        (MessageCode.LeaderDidNotReport, "the leader did not report in time"),
        (MessageCode.WorkerDied, "worker {0} died"),
        (MessageCode.MemberNotReported, "no leader has reported worker {0} a member after {1} attempts"),
        (MessageCode.SourceBack, "worker {0} is back"),
        (MessageCode.ReplicaDiedInstead, "the replica on worker {0} died and leaves in place of that on worker {1}"),
        (MessageCode.CollectionOfShardDeleted, "the collection of shard {0} was deleted"),
        (MessageCode.MoveUnderWay, "{0} is on its way, and a shard has one at a time"),
        (MessageCode.ShardBeingReshaped, "shard {0} takes part in the split or merge of shard {1}, and does not move meanwhile"),
        (MessageCode.ShardNeverLed, "shard {0} has never had a leader: until then its first members are frozen, because others could found a second group"),
        (MessageCode.TooManyMoves, "{0} moves are on their way, which is the most"),
        (MessageCode.TooManyMovesOfLeader, "shards that worker {0} leads have {1} moves on their way, which is the most"),
        (MessageCode.TooManyMovesOfWorker, "worker {0} has {1} moves on their way, which is the most"),

        // What a move waits for.
        (MessageCode.NoMoveUnderWay, "no move is on its way"),
        (MessageCode.WaitsForMember, "the leader, worker {0}, has yet to report worker {1} a member at epoch {2}"),
        (MessageCode.WaitsForRemoval, "a leader other than worker {0} has yet to report it gone at epoch {1}"),
        (MessageCode.TargetSilent, "worker {0}, which is to get the replica, is silent"),
        (MessageCode.TargetNotRunning, "worker {0} has yet to report the shard running"),
        (MessageCode.ReplicaSilent, "the replica on worker {0} is silent, or was not heard to run yet: the quorum would depend on a newcomer"),
        (MessageCode.NoReplicaToSpare, "worker {0} has no replica that could be spared"),
        (MessageCode.SourceNotDown, "worker {0} is not down, and may bring its replica back"),
        (MessageCode.SourceCutOff, "worker {0} names worker {1} as leader of a shard: that one is cut off from the driver, not dead"),
        (MessageCode.NoLiveMajority, "of {0} replicas {1} are live: without a live majority nothing changes"),
        (MessageCode.TooFewWithoutSource, "without worker {0} only {1} of {2} live replicas would be left"),
        (MessageCode.NewcomerUnproven, "worker {0} started {1} s ago and has yet to show that it has what the others have"),
        (MessageCode.NoServingLeader, "the shard has no leader that serves"),
        (MessageCode.LeaderWithoutList, "the leader, worker {0}, gets no list while it runs shard {1}"),
        (MessageCode.LeaderBusy, "the leader, worker {0}, has {1} changes of groups under way, which is the most"),
        (MessageCode.CatchUpNotRunning, "worker {0} does not report the shard running"),
        (MessageCode.CatchUpByTime, "worker {0} has to run as a member for a while, because no member reports its progress"),
        (MessageCode.CatchUpProgress, "worker {0} has applied {1} of {2}"),

        // Splits and merges.
        (MessageCode.NothingReshaped, "no shard is split or merged"),
        (MessageCode.ReshapesNotReviewed, "splits and merges are not decided about"),
        (MessageCode.ReshapeBegun, "{0} begun: {1}"),
        (MessageCode.ReshapeCompleted, "{0} completed after {1} s: the new shards have everything and serve its keys"),
        (MessageCode.ReshapeGivenUp, "{0} given up: {1}"),
        (MessageCode.TooManyReshapes, "{0} splits and merges are on their way, which is the most"),
        (MessageCode.ReshapeFailedLately, "a split or merge of shard {0} was given up {1} s ago"),
        (MessageCode.ReplicaOfShardSilent, "the replica of shard {0} on worker {1} is silent"),
        (MessageCode.WorkerCannotSplit, "worker {0}, which has shard {1}, cannot split: it does not announce the capability '{2}'"),
        (MessageCode.ReplicasWantedFirst, "shard {0} has {1} replicas, {2} are wanted first"),
        (MessageCode.ShardServesNoKeys, "shard {0} serves no keys of its collection"),
        (MessageCode.ShardsNotNeighbours, "shards {0} and {1} are no neighbours"),
        (MessageCode.ShardHasOneKey, "shard {0} has one key only"),
        (MessageCode.CollectionHasMostShards, "collection {0:q} has {1} shards, which is the most"),
        (MessageCode.ShardNoOrigin, "shard {0} is no origin"),
        (MessageCode.ReplicaOfShardDied, "the replica of shard {0} on worker {1} died"),
        (MessageCode.ReshapeTookTooLong, "it was {0} for {1} s: {2}"),
        (MessageCode.SuccessorUnled, "shard {0} has yet to be led"),
        (MessageCode.SuccessorNotFollowing, "the leader of shard {0}, worker {1}, has yet to report that it follows {2}"),
        (MessageCode.SuccessorIncomplete, "the leader of shard {0}, worker {1}, has yet to report that it has everything of {2}"),
        (MessageCode.NextHeartbeat, "the next heartbeat"),

        // Shards.
        (MessageCode.LeadersNotMoved, "leaders are not moved"),
        (MessageCode.ShardsNotReplaced, "shards are not replaced"),
        (MessageCode.NoWorkerForShards, "no worker is eligible for new shards: {0}"),
        (MessageCode.UnledShardReplaced, "shard {0} can never be led, because most of its first members are dead; it held nothing, and shard {1} takes its place"),

        // The planners' reasons for moves, splits and merges.
        (MessageCode.PlanManyReplicas, "worker {0} has {1} replicas"),
        (MessageCode.PlanDeadReplica, "the replica on worker {0} is dead, {1} of {2} are live"),
        (MessageCode.PlanMoreDead, "{0}; {1} are dead, and nobody is added while a member is down"),
        (MessageCode.PlanFewerWanted, "{0}; {1} are wanted"),
        (MessageCode.PlanReplicasWanted, "shard {0} has {1} replicas, {2} are wanted"),
        (MessageCode.PlanLack, "worker {0} lacks {1}"),
        (MessageCode.PlanTarget,
            "{0}; worker {1} with {2} replicas is the least loaded of {3} eligible that the deciders allow"),
        (MessageCode.PlanBytes, "worker {0} holds {1} of vectors where {2} are its share"),
        (MessageCode.PlanQueries, "worker {0} answers {1} where {2} are its share, {3} of them for shard {4}"),
        (MessageCode.PlanHotShard, "worker {0} answers {1} where {2} are its share, {3} of them for the hot shard {4}"),
        (MessageCode.PlanLightTarget, "{0}; worker {1} carries {2} and {3}"),
        (MessageCode.PlanExchange, "{0}; worker {1} carries {2} and {3} and gives shard {4} in return"),
        (MessageCode.PlanReturn, "worker {0} gets shard {1}, which is heavier, from worker {2} and gives this one in return: both keep as many replicas"),
        (MessageCode.PlanSplitByVectors, "shard {0} holds {1} vectors, {2} are the limit"),
        (MessageCode.PlanSplitByBytes, "shard {0} holds {1}, {2} are the limit"),
        (MessageCode.PlanSplitByQueries, "shard {0} answers {1}, {2} are the limit"),
        (MessageCode.PlanMerge,
            "shards {0} and {1} hold {2} vectors together, up to {3} are merged; "
            + "collection {4:q} has {5} shards and a new one gets {6}"),

        // Quantities: {0} is the whole part, and {1} the decimal part.
        (MessageCode.SizeInKib, "{0}.{1} KiB"),
        (MessageCode.SizeInMib, "{0}.{1} MiB"),
        (MessageCode.SizeInGib, "{0}.{1} GiB"),
        (MessageCode.SizeInTib, "{0}.{1} TiB"),
        (MessageCode.QueryRate, "{0}.{1} queries a second"),
    ]);

    /// <summary>Whether a history text says that a move, a split or a merge was completed.</summary>
    public static bool SaysCompleted(string text) => text.Contains(" completed after ", StringComparison.Ordinal);

    /// <summary>Whether a text is the reason for a split or merge.</summary>
    public static bool SaysReshaped(string text) =>
        text.EndsWith(" are the limit", StringComparison.Ordinal)
        || text.Contains(" are merged; ", StringComparison.Ordinal);

    // Puts a value in single quotes, escapes its control characters, and cuts a long value short with "...".
    private static string Quote(string value)
    {
        var text = new StringBuilder("'");
        foreach (var rune in value.EnumerateRunes())
        {
            if (text.Length >= LongestQuote)
            {
                return text.Append("...'").ToString();
            }

            _ = Rune.IsControl(rune)
                ? text.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}")
                : text.Append(rune.ToString());
        }

        return text.Append('\'').ToString();
    }
}
