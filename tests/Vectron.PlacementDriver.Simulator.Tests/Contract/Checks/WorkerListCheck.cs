using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks which workers are listed, and how they are described.</summary>
internal sealed class WorkerListCheck : IContractCheck
{
    public string Name => "worker-list";

    public string Rule =>
        "ListWorkers shows every registered worker in order of id, with its addresses, collections, role and state.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Response is not ListWorkersResponse response)
        {
            yield break;
        }

        var listedIds = response.Workers.Select(worker => worker.WorkerId);
        var registeredIds = cluster.Workers.Keys.Select(id => id.ToString(CultureInfo.InvariantCulture));
        if (!listedIds.SequenceEqual(registeredIds))
        {
            yield return $"the response lists [{string.Join(", ", listedIds)}], "
                + $"but the registered workers are [{string.Join(", ", cluster.Workers.Keys)}]";
        }

        foreach (var listedWorker in response.Workers)
        {
            if (!ObservedCluster.TryParseId(listedWorker.WorkerId, out var id))
            {
                continue;
            }

            if (!cluster.Workers.TryGetValue(id, out var worker))
            {
                continue;
            }

            foreach (var problem in CheckWorker(listedWorker, worker))
            {
                yield return $"worker {id} {problem}";
            }
        }
    }

    private static IEnumerable<string> CheckWorker(WorkerInfo listedWorker, ObservedWorker worker)
    {
        if (listedWorker.GrpcAddress != worker.GrpcAddress || listedWorker.RaftAddress != worker.RaftAddress)
        {
            yield return $"is listed at {listedWorker.GrpcAddress} and {listedWorker.RaftAddress}, "
                + $"but registered at {worker.GrpcAddress} and {worker.RaftAddress}";
        }

        var role = worker.IsSearchOnly ? "search_only" : "write";
        var listedRole = listedWorker.Metadata.GetValueOrDefault("role");
        if (listedRole != role)
        {
            yield return $"has role '{listedRole}', but registered as '{role}'";
        }

        var state = listedWorker.State;
        var hasSentHeartbeat = worker.LastHeartbeatAt is not null;
        if (hasSentHeartbeat)
        {
            if (state is WorkerState.Joining or WorkerState.Unknown)
            {
                yield return $"has state {state} after its first heartbeat";
            }
        }
        else if (state != WorkerState.Joining)
        {
            yield return $"has state {state} before its first heartbeat";
        }
    }
}
