using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Rerankers;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>Picks healthy rerankers in round-robin order. Each node keeps its own position.</summary>
internal sealed class RerankerRoundRobin
{
    private readonly Lock sync = new();
    private ulong last;

    /// <summary>Returns the healthy reranker with the next higher id, wrapping around after the highest.</summary>
    /// <returns>Null if no reranker is healthy.</returns>
    public Reranker? Next(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            Reranker? first = null;
            foreach (var reranker in snapshot.Rerankers.Values.Where(one => one.Healthy))
            {
                first ??= reranker;
                if (reranker.Id > last)
                {
                    first = reranker;
                    break;
                }
            }

            last = first?.Id ?? 0;
            return first;
        }
    }
}
