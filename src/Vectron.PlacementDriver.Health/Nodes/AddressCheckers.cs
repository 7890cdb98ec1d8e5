using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Finds advertised addresses that other machines cannot reach, or that several nodes or workers share.</summary>
public static class AddressCheckers
{
    /// <summary>Checks the addresses of the nodes.</summary>
    internal static IEnumerable<HealthFinding> CheckNodes(GetClusterStatusResponse status) =>
        FindLoopbackNodes(status).Concat(FindDuplicateNodes(status));

    /// <summary>Checks the addresses of the workers.</summary>
    public static HealthFinding[] CheckWorkers(IReadOnlyCollection<WorkerAddresses> workers) =>
        Findings.OfCheck(Checks.Advertised, FindLoopbackWorkers(workers).Concat(FindDuplicateWorkers(workers)));

    private static IEnumerable<HealthFinding> FindLoopbackNodes(GetClusterStatusResponse status)
    {
        // A loopback address is a mistake only if the nodes run on several hosts.
        if (!AreOnSeveralHosts(status.Nodes.Select(node => node.RaftAddress)))
        {
            yield break;
        }

        foreach (var node in status.Nodes.Where(node => AddressText.IsLoopback(node.GrpcAddress)))
        {
            yield return Findings.Error(
                $"node {node.NodeId} tells clients to dial {node.GrpcAddress}, "
                    + "but other machines cannot reach a loopback address",
                "set -advertise-grpc-addr to a name that clients can resolve",
                node.NodeId);
        }
    }

    private static IEnumerable<HealthFinding> FindDuplicateNodes(GetClusterStatusResponse status)
    {
        var nodesWithAddress = status.Nodes.Where(node => node.GrpcAddress.Length > 0);
        foreach (var (duplicates, address) in AddressText.FindDuplicates(nodesWithAddress, node => node.GrpcAddress))
        {
            var nodeIds = duplicates.Select(node => node.NodeId).ToArray();
            yield return Findings.Error(
                $"nodes {string.Join(" and ", nodeIds)} advertise the same address {address}",
                "give each node its own -advertise-grpc-addr",
                nodeIds);
        }
    }

    private static IEnumerable<HealthFinding> FindLoopbackWorkers(IReadOnlyCollection<WorkerAddresses> workers)
    {
        if (!AreOnSeveralHosts(workers.Select(worker => worker.Raft)))
        {
            yield break;
        }

        foreach (var worker in workers)
        {
            if (AddressText.IsLoopback(worker.Grpc) || AddressText.IsLoopback(worker.Raft))
            {
                yield return CreateWorkerError(
                    $"worker {worker.WorkerId} registered the addresses {worker.Grpc} and {worker.Raft}, "
                        + "but other machines cannot reach a loopback address",
                    "configure the worker to announce a name that gateways and other workers can resolve",
                    worker.WorkerId);
            }
        }
    }

    private static IEnumerable<HealthFinding> FindDuplicateWorkers(IEnumerable<WorkerAddresses> workers)
    {
        // Retired workers are ignored. A worker with a new disk registers at its old address under a new id, so it
        // shares that address with its own retired entry.
        var activeWorkers = workers.Where(worker => !worker.IsRetired).ToArray();
        var grpcDuplicates = AddressText.FindDuplicates(activeWorkers, worker => worker.Grpc);
        var raftDuplicates = AddressText.FindDuplicates(activeWorkers, worker => worker.Raft);
        foreach (var (duplicates, address) in grpcDuplicates.Concat(raftDuplicates))
        {
            var workerIds = duplicates.Select(worker => worker.WorkerId).ToArray();
            yield return CreateWorkerError(
                $"workers {string.Join(" and ", workerIds)} registered the same address {address}",
                "give each worker its own address; copied containers often share an address",
                workerIds);
        }
    }

    private static HealthFinding CreateWorkerError(string problem, string advice, params ulong[] workerIds)
    {
        var finding = Findings.Error(problem, advice);
        finding.Summary.RelatedWorkerIds.AddRange(workerIds);
        return finding;
    }

    private static bool AreOnSeveralHosts(IEnumerable<string> addresses)
    {
        var hosts = addresses.Select(GetHost).Distinct(StringComparer.Ordinal);
        var hasSecondHost = hosts.Skip(1).Any();
        return hasSecondHost;
    }

    // All loopback addresses belong to one host.
    private static string GetHost(string address) =>
        AddressText.IsLoopback(address) ? "localhost" : AddressText.GetNormalizedHost(address);
}
