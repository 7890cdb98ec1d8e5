namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about the whole cluster: freezes, restores, imports.</summary>
/// <remarks>In a template, {0} is the first argument, and {0:q} is that argument in quotes.</remarks>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Cluster =>
    [
        (MessageCode.ClusterInitializedBefore, "cluster {0} is already initialized, with unique id {1}"),
        (MessageCode.FeatureLevelRaised, "the feature level is {0}: every node supports it"),
        (MessageCode.FeatureLevelTooLow, "this operation needs feature level {0}, but the cluster is at level {1}: finish the upgrade of all nodes first"),

        // Pauses. {0} is the name of a SchedulingKind.
        (MessageCode.SchedulingPaused, "{0} is paused"),
        (MessageCode.SchedulingPausedBecause, "{0} is paused: {1}"),
        (MessageCode.SchedulingResumed, "{0} is resumed"),

        // A freeze. The text after the colon is its reason.
        (MessageCode.ClusterFrozen, "the cluster is frozen: {0}"),
        // {0} says what is refused, for example "nothing can be rebalanced".
        (MessageCode.Frozen, "{0} while the cluster is frozen: {1}"),

        // Reasons for a freeze. "It" is the cluster.
        (MessageCode.BackupBeingRestored, "a backup is being restored"),
        (MessageCode.BackupBeingRestoredBecause, "a backup is being restored: {0}"),
        (MessageCode.RestoredFromBackup, "it was restored from a backup"),
        (MessageCode.RestoredFromBackupBecause, "it was restored from a backup: {0}"),
        (MessageCode.FreezeDeclared, "an operator declared the freeze"),
        (MessageCode.FreezeDeclaredBecause, "an operator declared the freeze: {0}"),
        (MessageCode.ImportUnderWay, "an import from {0} is in progress: part {1} of {2} has arrived"),

        // Signs that a worker knows a newer state than the driver.
        (MessageCode.LaterWorkerSeen,
            "a heartbeat from worker {0} mentions worker {1}, which this cluster has not registered: the driver's state is outdated"),
        (MessageCode.LaterShardSeen,
            "a heartbeat from worker {0} mentions shard {1}, which this cluster has not created: the driver's state is outdated"),
        (MessageCode.LaterShardEpochSeen,
            "a heartbeat from worker {0} mentions shard epoch {1}, which this cluster has not reached: the driver's state is outdated"),
        // {0} is one of the three messages above, {1} is the heartbeat's sender, and {2} is the sender's address.
        (MessageCode.LaterStateSeenAt, "{0}. Worker {1} is at {2}"),
        (MessageCode.WorkerShowsLaterState,
            "worker {0} has seen a newer state than the driver's, so it gets no assignments"),

        // Signs of a lost state, and what follows from them.
        (MessageCode.OldWorkerReported, "a worker reported shards that this cluster never created"),
        (MessageCode.OldDiskSeen, "the unknown worker at {0} has shards on its disk"),
        (MessageCode.OldBackupFound,
            "the worker at {0} is listed in an earlier cluster's backup, which node {1} has in its -backup-dir"),
        (MessageCode.KnownDiskUsed, "the worker at {0} has shards on its disk, but this cluster never had one"),
        (MessageCode.HeartbeatOfLostState,
            "worker '{0}' runs shard {1}, which this cluster never created: "
            + "its data directory belongs to another cluster, or to a state that these nodes have lost"),
        (MessageCode.StateSeemsLost, "the workers seem to belong to a state that these nodes lack: {0}"),
        (MessageCode.LostIdsSkipped,
            "the ids that the workers' disks may hold were skipped: "
            + "the next worker id is {0}, and the next shard id is {1}"),
        (MessageCode.OwnBackupAhead,
            "node {0} has a backup that is newer than the state, so the nodes were probably reset to older data: "
            + "new shards get ids far above the backup's next one, {1}"),
        (MessageCode.BackupIdsSkipped,
            "the ids of a backup that is newer than the state were skipped: "
            + "the next worker id is {0}, and the next shard id is {1}"),
        (MessageCode.RestartIdsSkipped,
            "shard ids were skipped, as after every restart of all nodes: the next shard id is {0}"),
        (MessageCode.NoIdForUsedDisk,
            "the worker at {0} gets no new id, because its disk has held shards (has_data), and this cluster has no "
            + "worker with that raft address and disk. If the driver has lost its state, or was restored from too "
            + "old a backup, find the nodes' old data directories or restore the newest backup. If the disk belongs "
            + "to another cluster, correct the worker's driver address. If its raft address has changed, change it "
            + "back. After 'disk-lost', the old disk cannot return. "
            + "As a last resort, empty the worker's data directory. That destroys every vector that has no other copy"),

        // The end of a freeze.
        (MessageCode.ClusterThawed,
            "the freeze ended after {0} s: the members reported by shard leaders were adopted (shards changed: {1}); the next worker id is {2}, and the next shard id is {3}"),
        (MessageCode.ClusterThawedByForce,
            "the freeze was ended by force after {0} s: the members reported by shard leaders were adopted (shards changed: {1}); the next worker id is {2}, and the next shard id is {3}"),
        (MessageCode.GroupAdopted, "shard {0} is on workers {1}, as its leader reported, instead of {2}"),

        // Refusals to end a freeze.
        (MessageCode.ClusterNotFrozen, "the cluster is not frozen"),
        (MessageCode.ClusterStaysFrozen, "the cluster stays frozen: {0}"),
        // {0} says that an import is in progress.
        (MessageCode.FreezeEndsWithImport,
            "{0}: the freeze ends when the last part arrives. If the import was interrupted, run it again"),
        // {0} lists the obstacles, which TwoFreezeObstacles joins.
        (MessageCode.FreezeObstacles,
            "{0}. Wait for the reports, restore a newer backup, or force the freeze to end and lose any data that the driver does not know about"),
        (MessageCode.TwoFreezeObstacles, "{0}; {1}"),

        // Obstacles to the end of a freeze.
        (MessageCode.LeadersUnheard,
            "the leaders of some shards ({0} in total) have not reported their members since the freeze, starting with shard {1}, which was on workers {2}"),
        (MessageCode.ShardsClaimed,
            "some shards ({0} in total) have an unconfirmed leader that is not one of their replicas, starting with shard {1} and worker {2}: these workers may belong to another cluster"),
        (MessageCode.UnknownShardsRun,
            "workers are running shards that are unknown to this cluster (ids up to {0}), and would delete them"),
        // {2} is one of the three messages after this one.
        (MessageCode.MembersForeign,
            "the leaders of some shards ({0} in total) report members that cannot be adopted, starting with shard {1}: {2}"),
        // {0} lists the members that the leader reported.
        (MessageCode.MemberNotKnown, "workers {0}, but worker {1} is unknown"),
        (MessageCode.MemberCannotBeOne, "workers {0}, but worker {1} is not allowed to be a member"),
        (MessageCode.TooFewMembers, "only workers {0} instead of workers {1}"),

        // The end of a restore.
        // {0} and {1} are the number and the unique id of the cluster that the backup comes from.
        (MessageCode.ClusterRestored, "restored from a backup of cluster {0} ({1}) at revision {2} (workers: {3}, collections: {4}, shards: {5}); every counter and epoch was raised by {6}, and the cluster is frozen"),
        (MessageCode.RestoreGivenUp, "the restore of a backup was abandoned"),
        (MessageCode.RestoreGivenUpBecause, "the restore of a backup was abandoned: {0}"),

        // Refusals of a step of a restore.
        (MessageCode.ClusterNotBorn, "the cluster is not initialized yet: try again once it has a leader"),
        (MessageCode.ClusterNotNew,
            "cluster {0} is not new: its next worker id is {1}, its next shard id {2} and its next reranker id {3}. "
            + "A backup can only be restored into an unused cluster: start one with empty data directories. "
            + "First stop the workers that have registered here, and start them only after the restore"),
        (MessageCode.RestoreNotUnderWay, "restore {0} is not in progress: it was finished or abandoned"),
        (MessageCode.OtherRestoreUnderWay,
            "restore {0} is not in progress: it was finished or abandoned, and restore {1} has started"),
        (MessageCode.RestorePartNotDue, "part {0} is out of order: the next one is {1}"),
        (MessageCode.BackupTooLarge, "the backup is too large: at most {0} compressed bytes in {1} parts can be restored"),
        (MessageCode.RestorePartsMissing, "only {0} of {1} parts of the backup have arrived"),
        // Refuses to abandon a restore, because more parts have arrived in the meantime.
        (MessageCode.RestoreWentOn, "restore {0} has already reached part {1}"),
        (MessageCode.BackupCannotBeRestored, "the backup cannot be restored: {0}"),

        // These follow "the backup cannot be restored:", so "it" is the backup.
        (MessageCode.BackupPartsDiffer, "the received parts have SHA-256 {0}, not {1}"),
        (MessageCode.BackupNotCompressed, "it is not valid gzip data: {0}"),
        (MessageCode.BackupNeverBorn, "it comes from a cluster that was never initialized"),
        (MessageCode.BackupCounterIsZero, "a counter is 0"),
        (MessageCode.BackupWorkerIdTooHigh, "it contains worker {0}, but its next worker id is only {1}"),
        (MessageCode.BackupShardIdTooHigh, "it contains shard {0}, but its next shard id is only {1}"),
        (MessageCode.BackupRerankerIdTooHigh, "it contains reranker {0}, but its next reranker id is only {1}"),
        (MessageCode.BackupShardUnaware, "its worker {0} holds shard {1}, but the shard does not list the worker"),
        (MessageCode.BackupShardWithoutCollection, "its shard {0} belongs to a collection that does not exist"),
        (MessageCode.BackupWorkerUnaware, "its shard {0} is on worker {1}, but the worker does not list the shard"),

        // This follows "the backup cannot be restored:" or "the cluster stays frozen:".
        // {0} is one of the counter names below, and {1} is the counter's value.
        (MessageCode.CounterUsedUp, "its {0}, {1}, cannot be raised by {2}: the maximum is {3}"),
        (MessageCode.NextWorkerIdName, "next worker id"),
        (MessageCode.NextShardIdName, "next shard id"),
        (MessageCode.NextRerankerIdName, "next reranker id"),
        (MessageCode.AssignmentsEpochName, "assignments epoch"),
        (MessageCode.RevisionName, "revision"),
        (MessageCode.HighestShardEpochName, "highest shard epoch"),
        (MessageCode.EpochOfShardName, "epoch of shard {0}"),

        // The end of an import, and the reason for the pause that follows it. {0} names the other driver.
        (MessageCode.ClusterImported,
            "imported from {0} (workers: {1}, rerankers: {2}, collections: {3}, shards: {4}); shard epochs were raised by {5}, the next worker id is {6}, and the next shard id is {7}; scheduling is paused"),
        (MessageCode.ImportedResumeLater, "imported from {0}: resume scheduling when all workers use this driver"),

        // Refusals of an import.
        (MessageCode.ImportPartNotNext, "part {0} of the import is out of order: start the import again"),
        (MessageCode.ImportDuringRestore, "a backup is being restored into this cluster"),
        (MessageCode.ImportIntoUsedCluster,
            "the cluster is not empty: it has used worker ids up to {2} and shard ids up to {3} (workers: {0}, collections: {1}); import into a cluster with empty data directories"),
        // In the next two messages, {1} and {3} are addresses.
        (MessageCode.ImportedWorkerTwice, "worker {0} at {1} was already imported, as worker {2} at {3}"),
        (MessageCode.ImportedRerankerTwice, "reranker {0} at {1} was already imported, as reranker {2} at {3}"),
        (MessageCode.ImportedCollectionTwice, "collection {0:q} was already imported"),
        (MessageCode.ImportedShardTwice, "shard {0} was already imported, in collection {1:q}"),
        (MessageCode.ImportedReplicaWithoutWorker, "shard {0} has a replica on worker {1}, which is unknown, silent or only serves searches"),
        (MessageCode.ImportTooManyWorkers, "the cluster would have {0} workers, but the limit is {1}: raise max_workers"),
        (MessageCode.ImportTooManyCollections, "the cluster would have {0} collections, but the limit is {1}: raise max_collections"),
        (MessageCode.ImportTooManyShards, "the cluster would have {0} shards, but the limit is {1}: raise max_shards"),

        // An operator's changes of the driver's own nodes.
        (MessageCode.NodeAdded, "node {0} was added to the driver's members"),
        (MessageCode.NodeRemoved, "node {0} was removed from the driver's members"),
        (MessageCode.NodeReadmitted, "node {0} was readmitted with a new data directory"),
        (MessageCode.LeadershipHandedOver, "node {0} handed its leadership to another node"),
    ];
}
