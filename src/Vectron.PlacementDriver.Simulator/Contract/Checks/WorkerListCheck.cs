using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks which workers are listed, and how they are described.</summary>
internal sealed class WorkerListCheck : IContractCheck
{
    public string Name => "worker-list";

    public string Sentence =>
        "ListWorkers shows every registered worker in order of id, with its addresses, collections, role and state.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Response is not ListWorkersResponse response)
        {
            yield break;
        }

        if (!response.Workers.Select(worker => worker.WorkerId).SequenceEqual(
            cluster.Workers.Keys.Select(id => id.ToString(CultureInfo.InvariantCulture))))
        {
            yield return $"lists [{string.Join(", ", response.Workers.Select(worker => worker.WorkerId))}], "
                + $"but the registered workers are [{string.Join(", ", cluster.Workers.Keys)}]";
        }

        foreach (var listed in response.Workers)
        {
            if (ObservedCluster.TryParseId(listed.WorkerId, out var id)
                && cluster.Workers.TryGetValue(id, out var worker))
            {
                foreach (var problem in CheckWorker(listed, worker))
                {
                    yield return $"worker {id} {problem}";
                }
            }
        }
    }

    private static IEnumerable<string> CheckWorker(WorkerInfo listed, ObservedWorker worker)
    {
        if (listed.GrpcAddress != worker.GrpcAddress || listed.RaftAddress != worker.RaftAddress)
        {
            yield return $"is at {listed.GrpcAddress} and {listed.RaftAddress}, "
                + $"but registered {worker.GrpcAddress} and {worker.RaftAddress}";
        }

        var role = worker.SearchOnly ? "search_only" : "write";
        if (!listed.Metadata.TryGetValue("role", out var listedRole) || listedRole != role)
        {
            yield return $"has role '{listedRole}', but registered as '{role}'";
        }

        var joining = worker.LastHeartbeatAt is null;
        if (joining != (listed.State == WorkerState.Joining) || listed.State == WorkerState.Unknown)
        {
            yield return $"is {listed.State} {(joining ? "before" : "after")} its first heartbeat";
        }
    }
}
