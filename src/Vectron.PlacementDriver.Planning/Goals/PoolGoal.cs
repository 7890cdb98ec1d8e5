using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Pools;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Workers are in a pool, and hold no replica of another pool's collections.</summary>
public static class PoolGoal
{
    /// <summary>Counts the replicas that the workers, given by id or Raft address, must still drop.</summary>
    public static GoalStatus Check(PlacementSnapshot state, string pool, IEnumerable<string> references)
    {
        var stored = PoolName.ToStored(pool);
        var addresses = references
            .Select(text => MemberReference.ParseId(text) is { } id ? state.FindRaftAddress(id) : text)
            .OfType<string>()
            .ToImmutableSortedSet(StringComparer.OrdinalIgnoreCase);
        var replicas = state.Workers.Values
            .Where(worker => !worker.IsRetired && addresses.Contains(worker.RaftAddress))
            .SelectMany(worker => worker.ShardIds, (worker, id) => (WorkerId: worker.Id, Shard: state.Shards[id]))
            .Where(each => !each.Shard.Retiring && state.Collections[each.Shard.Collection].Placement.Pool != stored)
            .ToArray();
        if (addresses.FirstOrDefault(each => state.PoolMembers.GetValueOrDefault(each)?.Pool != stored) is { } other)
        {
            return new(replicas.Length, GoalVerdict.Withdrawn, $"{other} is no longer in pool '{pool}'");
        }

        if (replicas.Length == 0)
        {
            return GoalStatus.Reached;
        }

        var needingMoves = replicas
            .Where(each => each.Shard.Replicas.Contains(each.WorkerId) && !each.Shard.IsForming)
            .Select(each => each.Shard)
            .DistinctBy(shard => shard.Id);
        return StuckShards.Judge(state, replicas.Length, [.. needingMoves], needingCopies: []);
    }
}
