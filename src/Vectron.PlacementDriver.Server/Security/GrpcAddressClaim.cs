using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Prevents a worker from registering another worker's gRPC address and receiving that worker's requests. A worker's
/// credentials prove only its Raft address. So if two workers claim a gRPC address, the winner is the worker whose Raft
/// address is on the same host as the gRPC address. If that is true of both or neither, the current owner keeps the
/// address as long as it sends heartbeats. Once the heartbeats stop, another worker may take the address, because the
/// network may have reassigned it.
/// </summary>
internal static class GrpcAddressClaim
{
    /// <summary>Finds another worker that has a better claim to the address; null if there is none.</summary>
    /// <param name="state">The cluster's state.</param>
    /// <param name="caller">The identity of the registering worker, whose name is its Raft address.</param>
    /// <param name="address">The gRPC address that the worker registers.</param>
    public static Worker? FindOwner(PlacementSnapshot state, Identity caller, string address)
    {
        var callerHasSameHost = HasSameHost(caller.Name, address);
        foreach (var worker in state.Workers.Values)
        {
            if (!IsRival(worker, caller, address))
            {
                continue;
            }

            var rivalHasSameHost = HasSameHost(worker.RaftAddress, address);
            if (rivalHasSameHost && !callerHasSameHost)
            {
                return worker;
            }

            var isTie = rivalHasSameHost == callerHasSameHost;
            if (isTie && IsAlive(worker))
            {
                return worker;
            }
        }

        return null;
    }

    private static bool HasSameHost(string raftAddress, string grpcAddress)
    {
        var raftHost = AddressParser.Split(raftAddress).Host;
        var grpcHost = AddressParser.Split(grpcAddress).Host;
        return raftHost.Equals(grpcHost, StringComparison.OrdinalIgnoreCase);
    }

    private static bool IsRival(Worker worker, Identity caller, string grpcAddress)
    {
        if (!worker.GrpcAddress.Equals(grpcAddress, StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        var isAnotherWorker = worker.RaftAddress != caller.Name;
        return isAnotherWorker && !worker.IsRetired;
    }

    private static bool IsAlive(Worker worker)
    {
        if (worker.IsDown)
        {
            return false;
        }

        // A joining worker counts as alive: it has just registered, and has not sent a heartbeat yet.
        return worker.Healthy || worker.State == WorkerState.Joining;
    }
}
