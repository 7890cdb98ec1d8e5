using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>Why no move can fix a shard now.</summary>
internal enum WaitReason
{
    /// <summary>The shard cannot start any move now, see <see cref="MoveStartRule"/>.</summary>
    Busy,

    /// <summary>Too many moves are in progress.</summary>
    Limit,

    /// <summary>The group has no live majority, so it cannot change its members.</summary>
    NoMajority,

    /// <summary>A replica is silent or stopped, but not dead yet.</summary>
    NotDeadYet,

    /// <summary>The worker has lost contact with the driver, but still serves its shards.</summary>
    CutOff,

    /// <summary>The shard has only just regained its majority, see <see cref="GracePeriod"/>.</summary>
    GracePeriod,

    /// <summary>The shard has a dead replica or the wrong number of replicas, which must be fixed first.</summary>
    NotIntact,

    /// <summary>The replica is running, but hangs, or may lack vectors and has no repair coming.</summary>
    NeedsOperator,

    /// <summary>The repair of a damaged copy cannot start yet, see <see cref="Wait.Obstacle"/>.</summary>
    Repair,

    /// <summary>The move would erase a damaged copy that may hold writes that the others have lost.</summary>
    Disputed,

    /// <summary>A replica runs, but stays outside its group.</summary>
    Outsider,

    /// <summary>The shard was left with a learner, which must first get its vote or leave.</summary>
    Learner,

    /// <summary>The existing copy is kept because its replacement might be empty (<see cref="CopyRules"/>).</summary>
    CopyKept,

    /// <summary>The shard's leader reports no applied index, see <see cref="LeaderIndexRule"/>.</summary>
    LeaderIndex,

    /// <summary>The deciders reject every worker that would help.</summary>
    NoTarget,

    /// <summary>
    /// The shard has one replica, and there is a worker for a second one, but none for a third. The second is not
    /// added, because a group of two stops when either member fails.
    /// </summary>
    NoWorkerForThirdReplica,

    /// <summary>
    /// A worker has only just changed its location or size, see <see cref="StateMachine.Workers.WorkerChange"/>.
    /// </summary>
    WorkerChanged,
}
