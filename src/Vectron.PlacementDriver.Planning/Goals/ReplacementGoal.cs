using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>A retired worker's shards have their members again, and the new ones are complete.</summary>
/// <remarks>A repair removes the dead member before it adds the new one, so an empty worker proves nothing.</remarks>
public static class ReplacementGoal
{
    /// <summary>Lists the worker's shards, each with the number of members that it has or had with the worker.</summary>
    public static (ulong ShardId, int Members)[] FindShards(PlacementSnapshot state, ulong workerId)
    {
        // Only a worker that is gone already may have left shards that still need its replacement.
        var shards = state.FindWorker(workerId) is { IsRetired: false, IsDown: false } worker
            ? worker.Shards.Select(id => state.Shards[id]).Where(shard => HasWorker(shard, workerId))
            : state.Shards.Values.Where(shard => HasWorker(shard, workerId) || IsLeftWeak(state, shard, workerId));
        return [.. shards.Select(shard => (shard.Id, shard.Replicas.Union([workerId]).Count()))];
    }

    /// <summary>Judges the shards that <see cref="FindShards"/> has listed before the worker was retired.</summary>
    public static GoalStatus Check(
        PlacementSnapshot state, ulong workerId, IEnumerable<(ulong ShardId, int Members)> before,
        IEnumerable<FollowedMove> seen, CancellationToken cancellationToken)
    {
        List<Shard> needingMoves = [];
        List<Shard> needingCopies = [];
        foreach (var (shardId, members) in before)
        {
            if (state.FindShard(shardId) is not { Retiring: false } shard)
            {
                continue;
            }

            // A shard that was already short of its factor need not become better than it was.
            var isShort = shard.Replicas.Length < Math.Min(members, shard.ReplicationFactor);
            if (isShort || HasWorker(shard, workerId) || IsBeingRepaired(shard))
            {
                needingMoves.Add(shard);
            }
            else if (NewCopies.HasUnproven(state, shard))
            {
                needingCopies.Add(shard);
            }
        }

        return UnfinishedShards.Judge(state, [.. needingMoves], [.. needingCopies], seen, cancellationToken);
    }

    private static bool HasWorker(Shard shard, ulong workerId) =>
        shard.Replicas.Contains(workerId) || shard.Move?.SourceId == workerId;

    private static bool IsBeingRepaired(Shard shard) => shard.Move?.Kind is MoveKind.Repair or MoveKind.FillUp;

    private static bool IsLeftWeak(PlacementSnapshot state, Shard shard, ulong workerId)
    {
        var isShort = shard.Replicas.Length < shard.ReplicationFactor;
        return shard.IsRemovedMember(workerId)
            && (isShort || IsBeingRepaired(shard) || NewCopies.HasUnproven(state, shard));
    }
}
