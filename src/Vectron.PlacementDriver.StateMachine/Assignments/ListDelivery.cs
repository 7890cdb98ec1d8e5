using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>
/// Says whether a worker gets its assignment list. A worker deletes the shards that its list lacks, so it gets none if
/// it may have shards that this state does not know. <c>Apply</c> asks too, so a change needs a feature level.
/// </summary>
/// <param name="Obstacle">What keeps the list from the worker.</param>
/// <param name="ShardId">The lost or strange shard; 0 for the other obstacles.</param>
public readonly record struct ListDelivery(ListObstacle Obstacle, ulong ShardId = 0)
{
    /// <summary>Whether the worker gets its list.</summary>
    public bool GetsList => Obstacle == ListObstacle.None;

    /// <summary>Decides from the worker's record, which its last heartbeat has updated.</summary>
    /// <param name="state">The state.</param>
    /// <param name="worker">The worker; null if it is not listed.</param>
    public static ListDelivery Decide(IPlacementState state, Worker? worker) => worker switch
    {
        null => new(ListObstacle.UnknownWorker),

        // If the driver's state is outdated, a strange shard may really belong to the worker. So these two come first.
        _ when state.Freeze is not null => new(ListObstacle.Freeze),
        { ShowsLaterState: true } => new(ListObstacle.LaterState),
        { AreAssignmentsWithheld: true } => new(ListObstacle.StrangeShard, worker.StrangeShardId),
        _ => new(ListObstacle.None),
    };

    /// <summary>
    /// Decides for the sender of a heartbeat. Its record alone cannot tell, because a worker of a lost state may use
    /// the same id.
    /// </summary>
    /// <param name="state">A state that includes the heartbeat, unless that is steady.</param>
    /// <param name="heartbeat">The heartbeat.</param>
    public static ListDelivery Decide(PlacementSnapshot state, RecordHeartbeat heartbeat)
    {
        var byRecord = Decide(state, state.FindWorker(heartbeat.WorkerId));
        return FindLostShard(state, heartbeat, byRecord) is { } id ? new(ListObstacle.LostShard, id) : byRecord;
    }

    /// <summary>Says why the worker's heartbeat is refused; null if it is answered with a full or empty list.</summary>
    public string? ExplainRefusal(ulong workerId) => Obstacle switch
    {
        ListObstacle.LostShard => MessageCode.HeartbeatOfLostState.With(workerId, ShardId).ToString(),
        ListObstacle.UnknownWorker => WorkerRule.NotFound(workerId).ToString(),
        ListObstacle.StrangeShard =>
            InvariantText.Of($"worker '{workerId}' runs shard {ShardId}, which was never assigned to it: ")
            + "its data directory belongs to another worker or cluster",
        _ => null,
    };

    private static ulong? FindLostShard(PlacementSnapshot state, RecordHeartbeat heartbeat, ListDelivery byRecord)
    {
        var ids = LostShards.Of(state);

        // Until ids are given out or skipped, all lists are empty, and the epoch is low.
        if (state.LostStateSigns is not null && !LostStateEvidence.IsPossible(state.NextShardId, state.Freeze))
        {
            return ids.FindIn(heartbeat);
        }

        // A single worker of another cluster leaves no sign, and its id's owner may have reported just after it.
        return byRecord.GetsList && ids.HasDistinctIds ? ids.FindForeignIn(heartbeat) : null;
    }
}
