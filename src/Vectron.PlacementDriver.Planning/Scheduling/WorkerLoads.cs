using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>The bytes and queries of the eligible workers, summed in one pass over the shards for all pools.</summary>
/// <remarks>
/// Bytes count where they will be after the moves in progress and the moves of the plan. Queries count at the shard's
/// leader, or at the worker to which leadership is being transferred.
/// </remarks>
internal sealed class WorkerLoads
{
    private readonly WorkerIndex workers;
    private readonly long[] heldBytes;
    private readonly long[] leaderQueries;

    public WorkerLoads(MovePlanning planning, LoadMap loadMap)
    {
        workers = new WorkerIndex([.. planning.Context.Eligible]);
        heldBytes = new long[planning.Context.Eligible.Length];
        leaderQueries = new long[heldBytes.Length];
        for (var i = 0; i < loadMap.Shards.Length; i++)
        {
            var shard = loadMap.Shards[i];
            AddBytesAfterRunningMove(shard, loadMap.GetBytesAt(i));

            var hasPendingTransfer = shard.PreferredLeaderId != 0;
            var leaderId = hasPendingTransfer ? shard.PreferredLeaderId : shard.LeaderId;
            Add(leaderQueries, leaderId, loadMap.GetMilliQueryRateAt(i));
        }

        foreach (var plannedMove in planning.Moves)
        {
            Add(heldBytes, plannedMove.SourceId, -loadMap.GetBytes(plannedMove.ShardId));
            Add(heldBytes, plannedMove.TargetId, loadMap.GetBytes(plannedMove.ShardId));
        }
    }

    /// <summary>The bytes of some candidates, in their order.</summary>
    public long[] GetBytes(CandidatePool candidates) => Pick(heldBytes, candidates);

    /// <summary>The query rates of some candidates, in their order.</summary>
    public long[] GetQueries(CandidatePool candidates) => Pick(leaderQueries, candidates);

    private long[] Pick(long[] loads, CandidatePool candidates) =>
        [.. candidates.All.Select(candidate => loads[workers.IndexOf(candidate.Id)])];

    private void AddBytesAfterRunningMove(Shard shard, long bytes)
    {
        var move = shard.Move;
        foreach (var workerId in shard.Replicas)
        {
            var isLeaving = move is not null && move.SourceId == workerId;
            if (!isLeaving)
            {
                Add(heldBytes, workerId, bytes);
            }
        }

        if (move is not null && !shard.Replicas.Contains(move.TargetId))
        {
            Add(heldBytes, move.TargetId, bytes);
        }
    }

    // The id is 0 if a shard has no leader, or a move has no source or no target.
    private void Add(long[] loads, ulong workerId, long load)
    {
        if (workerId != 0 && workers.IndexOf(workerId) is >= 0 and var position)
        {
            loads[position] += load;
        }
    }
}
