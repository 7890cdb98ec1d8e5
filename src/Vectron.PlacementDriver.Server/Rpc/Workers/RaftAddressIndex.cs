using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>A case-insensitive index of the workers' Raft addresses.</summary>
internal sealed class RaftAddressIndex
{
    // The index is rebuilt once its unused addresses outnumber the used ones by more than this.
    private const int RebuildMargin = 10_000;

    private readonly Lock sync = new();

    // Maps an address in any casing to the casing in the state. Unused addresses stay until the next rebuild.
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

            var isInUse = state.WorkerIdsByRaftAddress.ContainsKey(storedAddress);
            return isInUse ? storedAddress : null;
        }
    }

    // The changes are null if the whole state was replaced.
    private void Update(PlacementSnapshot state, StateChanges? changes)
    {
        lock (sync)
        {
            var usedCount = state.WorkerIdsByRaftAddress.Count;
            var unusedCount = storedAddresses.Count - usedCount;
            if (changes is null || unusedCount > usedCount + RebuildMargin)
            {
                Rebuild(state);
            }
            else
            {
                AddNewAddresses(changes);
            }
        }
    }

    private void Rebuild(PlacementSnapshot state)
    {
        storedAddresses.Clear();
        foreach (var address in state.WorkerIdsByRaftAddress.Keys)
        {
            storedAddresses[address] = address;
        }
    }

    private void AddNewAddresses(StateChanges changes)
    {
        foreach (var (before, after) in changes.Workers)
        {
            if (after is null)
            {
                continue;
            }

            var isNewAddress = before is null || before.RaftAddress != after.RaftAddress;
            if (isNewAddress)
            {
                storedAddresses[after.RaftAddress] = after.RaftAddress;
            }
        }
    }
}
