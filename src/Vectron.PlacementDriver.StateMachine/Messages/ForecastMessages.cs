using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>
/// Message texts that say what would happen. They are used for the history entries of a dry run and for the reasons in
/// a what-if plan, and are never stored. "{0:q}" puts an argument in quotes, and "{1:shard}" gives a count with its
/// noun, such as "2 shards".
/// </summary>
/// <remarks>A template gets the same arguments as in <see cref="EnglishMessages"/>, and may leave some out.</remarks>
internal static class ForecastMessages
{
    // The second half of the two templates for the end of a freeze. Their first half uses {0}.
    private const string FreezeOutcome =
        "the members reported by shard leaders would be adopted (shards changed: {1}); "
        + "the next ids would jump ahead, for example to {2} for workers and {3} for shards";

    public static MessageTable Table { get; } = new(QuotedText.Of,
    [
        (MessageCode.CollectionCreated, "collection {0:q} would be created with {1:shard}, ids {2} to {3}"),
        (MessageCode.CollectionCreatedWithOneShard, "collection {0:q} would be created with shard {1}"),
        (MessageCode.CollectionDeleted, "collection {0:q} would be deleted, and its shards removed from the workers"),
        // {2}, {3} and {4} each describe a placement rule, and are empty if the collection has no such rule.
        (MessageCode.CollectionPlacementSet, "collection {0:q} would be set to {1:replica} per shard{2}{3}{4}"),
        (MessageCode.CollectionProtected, "collection {0:q} would be protected from deletion"),
        (MessageCode.CollectionUnprotected, "collection {0:q} would no longer be protected from deletion"),
        (MessageCode.WorkerDraining, "worker {0} would be drained: its {1:replica} would be moved away"),
        (MessageCode.DrainCompleted, "the drain of worker {0} would be complete"),
        (MessageCode.WorkerUndrained, "worker {0} would stop draining and keep {1:replica}"),
        (MessageCode.WorkerRemoved, "worker {0} would be removed"),
        // {1}, the cause, is left out.
        (MessageCode.WorkerRetired, "worker {0} would be retired, and its {2:replica} replaced"),
        (MessageCode.MaintenanceBegun, "worker {0} would be in maintenance for {1} s: its replicas would stay in place"),
        (MessageCode.MaintenanceEnded, "worker {0} would no longer be in maintenance"),
        (MessageCode.CopiesConfirmed, "the copies on worker {0} ({1} in total) would count as complete"),

        // Moves. {0} names the move, and the last placeholder is the cause.
        (MessageCode.MoveBegun, "{0} would begin: {1}"),
        (MessageCode.MoveGivenUp, "{0} would be given up after {1} s: {2}"),
        (MessageCode.MoveRolledBack, "{0} would be rolled back: {1}"),

        // Pauses. {0} is the name of a SchedulingKind, and {1} is the operator's comment.
        (MessageCode.SchedulingPaused, "{0} would be paused"),
        (MessageCode.SchedulingPausedBecause, "{0} would be paused: {1}"),
        (MessageCode.SchedulingResumed, "{0} would be resumed"),

        (MessageCode.WorkerChangedPool, "worker {0} would go from pool '{1}' to pool '{2}'"),
        (MessageCode.AddressChangedPool,
            "the address {0}, where no worker is registered, would go from pool '{1}' to pool '{2}'"),
        (MessageCode.CollectionChangedPool, "collection {0:q} would go from pool '{1}' to pool '{2}'"),
        (MessageCode.CollectionBeganInPool, "collection {0:q} would be in pool '{1}'"),

        (MessageCode.NameRevoked, "the certificates and tokens of {0} would be revoked"),
        (MessageCode.NameAdmitted, "{0} would be admitted, so that its new certificates and tokens work"),

        // Freezes.
        (MessageCode.ClusterFrozen, "the cluster would be frozen: {0}"),
        (MessageCode.ClusterThawed, "the freeze would end after {0} s: " + FreezeOutcome),
        (MessageCode.ClusterThawedByForce, "the freeze would be ended by force after {0} s: " + FreezeOutcome),
        (MessageCode.GroupAdopted, "shard {0} would be on workers {1}, as its leader reported, instead of {2}"),

        // The reasons for the moves of a what-if plan.
        (MessageCode.DeciderDraining, "to drain worker {0}"),
        (MessageCode.PlanDeadReplica, "to replace the replica on worker {0} (live replicas: {1} of {2})"),
    ]);
}
