namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about changed workers, lopsided collections and moves that are no longer needed.</summary>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Planning =>
    [
        (MessageCode.WorkerRelocated, "worker {0} changed its location from {1} to {2}"),
        (MessageCode.WorkerResized, "worker {0} changed its size from {1} to {2}"),

        // These two texts fill the "from" and "to" above.
        (MessageCode.LocationOfWorker, "region {0:q}, zone {1:q}, rack {2:q}"),
        (MessageCode.SizeOfWorker, "{0} of memory and {1} of disk"),

        // Why a move is planned.
        (MessageCode.PlanLopsidedCollection, "worker {0} has {1} replicas of collection {2:q}, but its share is {3}"),

        // Why a move is no longer needed.
        (MessageCode.DrainEnded, "worker {0} is no longer draining"),
        (MessageCode.RulesChanged, "the rules of collection {0:q} no longer call for this move"),
        (MessageCode.DiskHasRoomAgain, "the disk of worker {0} is no longer full"),
        (MessageCode.WorkerChangedSincePlan, "worker {0} has changed its location or size since the move was planned"),

        // Why a shard keeps a single replica: a group of two needs both members for a majority.
        (MessageCode.SecondVoterAlone, "shard {0} gets a second replica only if a third can follow, because two stop when either fails"),
    ];
}
