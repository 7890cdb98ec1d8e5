using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// An index of the workers that may have a replica which is not live, is suspect, or is behind. It is empty in a sound
/// cluster, so nobody needs to search the shards for such replicas.
/// </summary>
internal static class TroubledWorkers
{
    /// <summary>Returns the index after some workers have changed.</summary>
    public static ImmutableSortedSet<ulong> Update(
        ImmutableSortedSet<ulong> ids, ImmutableArray<EntityChange<Worker>> changes)
    {
        foreach (var (before, after) in changes)
        {
            var id = (after ?? before)!.Id;
            ids = after is not null && IsTroubled(after) ? ids.Add(id) : ids.Remove(id);
        }

        return ids;
    }

    private static bool IsTroubled(Worker worker) => worker is not
    { IsServing: true, IsDown: false, IsSuspect: false, StoppedShardCount: 0, Lags: null };
}
