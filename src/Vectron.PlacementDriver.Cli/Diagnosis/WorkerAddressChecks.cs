using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Finds worker addresses that other machines cannot reach, or that several workers share.</summary>
internal static class WorkerAddressChecks
{
    /// <summary>Checks the addresses.</summary>
    public static IEnumerable<DoctorFinding> Run(ClusterPicture picture)
    {
        var machineCount = picture.Workers.Values.Select(worker => AddressText.GetNormalizedHost(worker.RaftAddress)).Distinct(StringComparer.Ordinal).Count();
        foreach (var worker in picture.Workers.Values.Where(worker =>
            machineCount > 1 && (AddressText.IsLoopback(worker.GrpcAddress) || AddressText.IsLoopback(worker.RaftAddress))))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "advertised",
                $"worker {worker.WorkerId} registered the addresses {worker.GrpcAddress} and {worker.RaftAddress}, but other machines cannot reach a loopback address",
                "configure the worker to announce a name that gateways and other workers can resolve");
        }

        // Ignore retired workers. A worker with a new disk registers at its old address under a new id, so it shares
        // that address with its retired entry.
        var activeWorkers = picture.Workers.Values.Where(worker => worker.State != "retired").ToArray();
        foreach (var (duplicates, address) in AddressText.FindDuplicates(activeWorkers, worker => worker.GrpcAddress).Concat(AddressText.FindDuplicates(activeWorkers, worker => worker.RaftAddress)))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "advertised",
                $"workers {string.Join(" and ", duplicates.Select(worker => worker.WorkerId))} registered the same address {address}",
                "give each worker its own address; copied containers often share an address");
        }
    }
}
