namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Tells the changes in the history from the driver's routine. No decision depends on this.</summary>
internal static class ChangeKinds
{
    /// <summary>The kind of change that a code records; empty for routine. Scripts match these names.</summary>
    /// <param name="code">The code of the history entry.</param>
    /// <param name="hasCaller">Whether a caller asked for it. Otherwise a move is routine.</param>
    public static string Of(MessageCode code, bool hasCaller) => code switch
    {
        MessageCode.MoveBegun when hasCaller => "move-begun",
        MessageCode.MoveGivenUp or MessageCode.MoveRolledBack when hasCaller => "move-cancelled",
        MessageCode.CollectionCreated or MessageCode.CollectionCreatedWithOneShard => "collection-created",
        MessageCode.CollectionDeleted => "collection-deleted",
        MessageCode.CollectionPlacementSet => "rules-set",
        MessageCode.CollectionChangedPool => "collection-pool-set",
        MessageCode.WorkerChangedPool or MessageCode.AddressChangedPool => "worker-pool-set",
        MessageCode.CollectionProtected => "collection-protected",
        MessageCode.CollectionUnprotected => "collection-unprotected",
        MessageCode.LossAccepted => "loss-accepted",
        MessageCode.LossNoLongerAccepted => "loss-no-longer-accepted",
        MessageCode.WorkerDraining => "drain-begun",
        MessageCode.WorkerUndrained => "drain-cancelled",
        MessageCode.MaintenanceBegun => "maintenance-begun",
        MessageCode.MaintenanceEnded => "maintenance-ended",
        MessageCode.WorkerRegisteredAgain or MessageCode.WorkerRegisteredAndBack => "worker-registered-again",
        MessageCode.WorkerRegisteredElsewhere => "worker-address-changed",
        MessageCode.WorkerRelocated => "worker-relocated",
        MessageCode.WorkerResized => "worker-resized",
        MessageCode.WorkerRetired => "worker-retired",
        MessageCode.DiskDeclaredSound => "disk-declared-sound",
        MessageCode.WorkerRemoved => "worker-removed",
        MessageCode.RepairRequested or MessageCode.RepairRequestedWithLoss => "repair-requested",
        MessageCode.CopyGivenUp => "loss-accepted",
        MessageCode.RepairWithdrawn => "repair-cancelled",
        MessageCode.CopiesConfirmed => "copies-confirmed",
        MessageCode.SchedulingPaused or MessageCode.SchedulingPausedBecause => "scheduling-paused",
        MessageCode.SettingsChanged => "setting-changed",
        MessageCode.SchedulingResumed => "scheduling-resumed",
        MessageCode.ClusterFrozen => "freeze-begun",
        MessageCode.ClusterThawed or MessageCode.ClusterThawedByForce => "freeze-ended",
        MessageCode.BackupBeingRestored or MessageCode.BackupBeingRestoredBecause => "restore-begun",
        MessageCode.RestoreGivenUp or MessageCode.RestoreGivenUpBecause when hasCaller => "restore-abandoned",
        MessageCode.ClusterRestored => "cluster-restored",
        MessageCode.ClusterImported => "cluster-imported",
        MessageCode.NodeAdded => "member-added",
        MessageCode.NodeRemoved => "member-removed",
        MessageCode.NodeReadmitted => "member-readmitted",
        MessageCode.LeadershipHandedOver => "leadership-transferred",
        MessageCode.NameRevoked => "name-revoked",
        MessageCode.NameAdmitted => "name-admitted",
        _ => "",
    };
}
