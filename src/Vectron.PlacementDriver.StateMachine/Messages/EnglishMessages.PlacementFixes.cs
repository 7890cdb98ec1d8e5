namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about full disks, crowded zones and workers that keep restarting.</summary>
/// <remarks>In a template, {0} is the first argument, and {0:q} is that argument in quotes.</remarks>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] PlacementFixes =>
    [
        (MessageCode.PlanFullDisk, "the disk of worker {0} is {1} % full"),
        (MessageCode.PlanCrowdedZone, "shard {0} has {1} replicas in zone {2:q}"),
        (MessageCode.PlanCrowdedRack, "shard {0} has {1} replicas in rack {2:q}"),
        (MessageCode.PlanCrowdedHost, "shard {0} has {1} replicas on host {2:q}"),
        (MessageCode.DeciderSameHost, "worker {0} is on host {1:q}, which already has {2:replica} of the shard"),
        (MessageCode.DotNotAnnounced, "collection {0:q} cannot use the distance dot: worker {1} does not announce "
            + "the capability dot, and would rank by the Euclidean distance. "
            + "For vectors of equal length, cosine gives the same order"),
        // {2} counts the workers that can take a replica, and {3} is one of those that cannot.
        (MessageCode.TooFewWorkersPresent, "collection {0:q} needs {1:replica} of each shard, but would get only {2} "
            + "now, and replicas that are added later might stay empty. Try again when more workers can take "
            + "replicas, such as worker {3}; see 'vectron-pd doctor'"),
        (MessageCode.NoMajorityPresent, "collection {0:q} needs {1:replica} of each shard, but would get only {2} "
            + "now, which is no majority. Try again when the workers that miss heartbeats, such as worker {3}, are "
            + "back or count as down; see 'vectron-pd doctor'"),
        // An "unsteady" worker keeps restarting.
        // Each Workers... text is shown after a count of rejected workers, as in "3 restarting too often".
        (MessageCode.WorkersUnsteady, "restarting too often"),
        (MessageCode.DeciderSteady, "worker {0} does not keep restarting"),
        (MessageCode.DeciderUnsteady, "worker {0} has restarted {1} times in a row, and must run for another {2} s before it gets replicas"),
        (MessageCode.WorkersWithoutSpace, "without enough disk space"),
        (MessageCode.DeciderHasSpace, "worker {0} has enough disk space for shard {1}"),
        // The worker's free space is already reserved for incoming replicas.
        (MessageCode.DeciderSpacePromised, "the replicas that are being moved to worker {0} may fill its disk"),
        // {0} is the worker, {1} its disk usage now, {2} the shard to be placed, and {3} the limit on disk usage.
        (MessageCode.DeciderNoSpace, "the disk of worker {0} is {1} % full, and with shard {2} it might reach the limit of {3} %"),
    ];
}
