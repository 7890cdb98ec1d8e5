using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// An index of where a replica may not keep up with its group. It is empty in a sound cluster, so nobody needs to
/// search all shards for such replicas.
/// </summary>
/// <param name="WorkerIds">The workers that may have a replica which is not live, is suspect, or is behind.</param>
/// <param name="ShardIds">The shards in a split or merge, and those with a member that names no leader.</param>
internal readonly record struct Troubles(ImmutableSortedSet<ulong> WorkerIds, ImmutableSortedSet<ulong> ShardIds)
{
    public bool IsEmpty => WorkerIds.IsEmpty && ShardIds.IsEmpty;

    /// <summary>Whether a shard or one of its workers is listed.</summary>
    public bool Concern(Shard shard)
    {
        foreach (var id in shard.Replicas)
        {
            if (WorkerIds.Contains(id))
            {
                return true;
            }
        }

        return IsTroubled(shard);
    }

    /// <summary>Returns the index after some workers have changed.</summary>
    public Troubles After(ImmutableArray<EntityChange<Worker>> changes) =>
        this with { WorkerIds = Update(WorkerIds, changes, static worker => worker.Id, IsTroubled) };

    /// <summary>Returns the index after some shards have changed.</summary>
    public Troubles After(ImmutableArray<EntityChange<Shard>> changes) =>
        this with { ShardIds = Update(ShardIds, changes, static shard => shard.Id, IsTroubled) };

    private static ImmutableSortedSet<ulong> Update<T>(
        ImmutableSortedSet<ulong> ids, ImmutableArray<EntityChange<T>> changes, Func<T, ulong> getId,
        Func<T, bool> isTroubled)
        where T : class
    {
        foreach (var (before, after) in changes)
        {
            var id = getId((after ?? before)!);
            ids = after is not null && isTroubled(after) ? ids.Add(id) : ids.Remove(id);
        }

        return ids;
    }

    private static bool IsTroubled(Worker worker) =>
        worker is not { IsServing: true, IsDown: false, IsSuspect: false, StoppedShardCount: 0, Lags: null };

    private static bool IsTroubled(Shard shard) =>
        shard is not { Bootstrapped: true, ReshapeId: 0, Outsiders: null, LeaderViews.IsEmpty: false }
        || shard.LeaderViews.AsSpan().Contains(0UL);
}
