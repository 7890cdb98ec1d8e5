using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>A case-insensitive index of the workers' Raft addresses.</summary>
internal sealed class RaftAddressIndex
{
    private const int MaxStaleEntries = 10_000;

    private readonly Lock sync = new();
    private readonly Dictionary<string, string> storedAddresses = new(StringComparer.OrdinalIgnoreCase);

    public RaftAddressIndex(IReplicationHost replication) => replication.Observe(Update);

    /// <summary>
    /// Returns the address with the casing that is stored in the state; null if no worker has the address.
    /// </summary>
    public string? FindStoredAddress(PlacementSnapshot state, string address)
    {
        if (state.WorkerIdsByRaftAddress.ContainsKey(address))
        {
            return address;
        }

        lock (sync)
        {
            if (!storedAddresses.TryGetValue(address, out var storedAddress))
            {
                return null;
            }

            return state.WorkerIdsByRaftAddress.ContainsKey(storedAddress) ? storedAddress : null;
        }
    }

    // The changes are null if the whole state was replaced.
    private void Update(PlacementSnapshot state, StateChanges? changes)
    {
        lock (sync)
        {
            // Rebuild the index occasionally to drop unused addresses. Between rebuilds, lookups ignore them.
            if (changes is null || storedAddresses.Count > (2 * state.WorkerIdsByRaftAddress.Count) + MaxStaleEntries)
            {
                storedAddresses.Clear();
                foreach (var address in state.WorkerIdsByRaftAddress.Keys)
                {
                    storedAddresses[address] = address;
                }

                return;
            }

            foreach (var (before, after) in changes.Workers)
            {
                if (after is not null && after.RaftAddress != before?.RaftAddress)
                {
                    storedAddresses[after.RaftAddress] = after.RaftAddress;
                }
            }
        }
    }
}
