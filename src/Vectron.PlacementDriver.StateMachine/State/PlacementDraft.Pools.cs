using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Stores the members of pools.</summary>
internal sealed partial class PlacementDraft
{
    /// <inheritdoc cref="PlacementSnapshot.PoolMembers"/>
    public ImmutableSortedDictionary<string, PoolMember> PoolMembers { get; private set; } = PoolMember.None;

    /// <summary>The stored name of the pool that a Raft address belongs to.</summary>
    public string? FindPoolAt(string raftAddress) => PoolMembers.GetValueOrDefault(raftAddress)?.Pool;

    /// <summary>Returns the worker with the pool that its address and its role give it.</summary>
    public Worker WithPool(Worker worker)
    {
        var pool = worker.IsSearchOnly ? null : FindPoolAt(worker.RaftAddress);
        return pool == worker.Pool ? worker : worker with { Pool = pool };
    }

    /// <summary>Replaces the members, and updates the pools of the listed and the absent workers.</summary>
    public void SetPoolMembers(ImmutableSortedDictionary<string, PoolMember> members)
    {
        if (members == PoolMembers)
        {
            return;
        }

        PoolMembers = members;
        hasChanges = true;
        foreach (var worker in AllWorkers.Where(HasOutdatedPool).ToArray())
        {
            Put(WithPool(worker));
        }

        foreach (var absent in AllAbsentWorkers.Where(each => HasOutdatedPool(each.Worker)).ToArray())
        {
            PutAbsent(absent with { Worker = WithPool(absent.Worker) });
        }
    }

    private bool HasOutdatedPool(Worker worker) => WithPool(worker).Pool != worker.Pool;
}
