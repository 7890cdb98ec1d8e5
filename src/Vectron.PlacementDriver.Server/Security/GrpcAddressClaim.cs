using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Prevents a worker from registering another worker's gRPC address and receiving its requests. A worker's credentials
/// prove only its Raft address. So if two workers claim a gRPC address, the worker whose Raft address has the same host
/// wins. If both or neither have that host, the current owner keeps the address as long as it sends heartbeats. After
/// that the address is free, because networks reassign addresses.
/// </summary>
internal static class GrpcAddressClaim
{
    /// <summary>Finds another worker that has a better claim to the address; null if there is none.</summary>
    /// <param name="state">The cluster's state.</param>
    /// <param name="caller">The identity of the registering worker.</param>
    /// <param name="address">The gRPC address that the worker registers.</param>
    public static Worker? FindOwner(PlacementSnapshot state, Identity caller, string address)
    {
        var callerHasSameHost = HasSameHost(caller.Name, address);
        foreach (var worker in state.Workers.Values)
        {
            if (worker.GrpcAddress.Equals(address, StringComparison.OrdinalIgnoreCase)
                && worker.RaftAddress != caller.Name
                && !worker.IsRetired
                && (HasSameHost(worker.RaftAddress, address), callerHasSameHost) switch
                {
                    (true, false) => true,
                    (false, true) => false,
                    _ => IsAlive(worker),
                })
            {
                return worker;
            }
        }

        return null;
    }

    // A worker that has just registered has not sent a heartbeat yet.
    private static bool IsAlive(Worker worker) => !worker.IsDown && (worker.Healthy || worker.State == WorkerState.Joining);

    private static bool HasSameHost(string raftAddress, string address) =>
        HostOf(raftAddress).Equals(HostOf(address), StringComparison.OrdinalIgnoreCase);

    private static ReadOnlySpan<char> HostOf(string address) => address.AsSpan(0, Math.Max(0, address.LastIndexOf(':')));
}
