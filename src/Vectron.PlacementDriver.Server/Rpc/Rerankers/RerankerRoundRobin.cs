using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Rerankers;

/// <summary>Picks healthy rerankers in round-robin order. Each node keeps its own position.</summary>
internal sealed class RerankerRoundRobin
{
    private readonly Lock sync = new();
    private ulong lastPickedId;

    /// <summary>Returns the next healthy reranker in order of id, wrapping around after the highest id.</summary>
    /// <returns>Null if no reranker is healthy.</returns>
    public Reranker? PickNext(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            var picked = FindNextHealthy(snapshot, afterId: lastPickedId);

            // Ids begin at 1, so after 0 the next round starts with the first reranker.
            lastPickedId = picked?.Id ?? 0;
            return picked;
        }
    }

    private static Reranker? FindNextHealthy(PlacementSnapshot snapshot, ulong afterId)
    {
        Reranker? firstHealthy = null;
        foreach (var reranker in snapshot.Rerankers.Values.Where(candidate => candidate.Healthy))
        {
            if (reranker.Id > afterId)
            {
                return reranker;
            }

            firstHealthy ??= reranker;
        }

        // No healthy reranker has a higher id, so wrap around.
        return firstHealthy;
    }
}
