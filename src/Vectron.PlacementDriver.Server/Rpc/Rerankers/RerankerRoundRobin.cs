using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Rerankers;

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
            Reranker? picked = null;
            foreach (var reranker in snapshot.Rerankers.Values.Where(candidate => candidate.Healthy))
            {
                // The first healthy reranker is the fallback if no id is higher than the last picked id.
                picked ??= reranker;
                if (reranker.Id > lastPickedId)
                {
                    picked = reranker;
                    break;
                }
            }

            lastPickedId = picked?.Id ?? 0;
            return picked;
        }
    }
}
