using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>A case-insensitive index of the workers' raft addresses.</summary>
internal sealed class AddressSpellings
{
    private const int MaxOutdated = 10_000;

    private readonly Lock sync = new();
    private readonly Dictionary<string, string> spellings = new(StringComparer.OrdinalIgnoreCase);

    public AddressSpellings(IReplicationHost replication) => replication.Observe(Update);

    /// <summary>
    /// Returns the address in the letter case that the cluster has stored; null if no worker has the address.
    /// </summary>
    public string? Find(PlacementSnapshot state, string address)
    {
        if (state.WorkerIdsByRaftAddress.ContainsKey(address))
        {
            return address;
        }

        lock (sync)
        {
            return spellings.TryGetValue(address, out var storedAddress) && state.WorkerIdsByRaftAddress.ContainsKey(storedAddress) ? storedAddress : null;
        }
    }

    private void Update(PlacementSnapshot state, StateChanges? changes)
    {
        lock (sync)
        {
            // Rebuild the index occasionally to drop unused addresses. Until then, Find filters out unused addresses.
            if (changes is null || spellings.Count > (2 * state.WorkerIdsByRaftAddress.Count) + MaxOutdated)
            {
                spellings.Clear();
                foreach (var address in state.WorkerIdsByRaftAddress.Keys)
                {
                    spellings[address] = address;
                }

                return;
            }

            foreach (var (old, now) in changes.Workers)
            {
                if (now is not null && now.RaftAddress != old?.RaftAddress)
                {
                    spellings[now.RaftAddress] = now.RaftAddress;
                }
            }
        }
    }
}
