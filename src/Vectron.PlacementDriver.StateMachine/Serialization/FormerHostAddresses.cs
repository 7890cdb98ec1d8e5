using System.Runtime.InteropServices;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Makes the former hosts of a snapshot share one address for each worker, as they did before it was written. In an
/// old cluster, separate copies would take most of the heap.
/// </summary>
internal sealed class FormerHostAddresses
{
    private readonly IdDictionary<string>.Builder addressesByWorkerId = new IdDictionary<string>().ToBuilder();

    /// <summary>The addresses so far, by worker id.</summary>
    public IdDictionary<string> ToImmutable() => addressesByWorkerId.ToImmutable();

    /// <summary>Replaces the addresses in place, so the shard must just have been read.</summary>
    public void Share(Shard shard)
    {
        foreach (ref var host in ImmutableCollectionsMarshal.AsArray(shard.FormerHosts).AsSpan())
        {
            var known = addressesByWorkerId.GetValueOrDefault(host.WorkerId);
            if (known == host.RaftAddress)
            {
                host = host with { RaftAddress = known };
            }
            else
            {
                addressesByWorkerId[host.WorkerId] = host.RaftAddress;
            }
        }
    }
}
