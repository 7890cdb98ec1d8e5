namespace Vectron.PlacementDriver.Domain.Messages;

/// <summary>Tells the changes in the history from the driver's routine. No decision depends on this.</summary>
internal static class ChangeKinds
{
    /// <summary>The kind of change that a code records; empty for routine. Scripts match these names.</summary>
    public static string Of(MessageCode code) => code switch
    {
        MessageCode.CollectionCreated => "collection-created",
        MessageCode.CollectionDeleted => "collection-deleted",
        MessageCode.CollectionPlacementSet => "rules-set",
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
        MessageCode.CopiesConfirmed => "copies-confirmed",
        MessageCode.SchedulingPaused or MessageCode.SchedulingPausedBecause => "scheduling-paused",
        MessageCode.SchedulingResumed => "scheduling-resumed",
        MessageCode.ClusterFrozen => "freeze-begun",
        MessageCode.ClusterThawed or MessageCode.ClusterThawedByForce => "freeze-ended",
        MessageCode.ClusterRestored => "cluster-restored",
        MessageCode.ClusterImported => "cluster-imported",
        _ => "",
    };
}
