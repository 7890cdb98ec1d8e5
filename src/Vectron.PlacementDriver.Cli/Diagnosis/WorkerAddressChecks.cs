using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Finds worker addresses that other machines cannot reach, or that several workers share.</summary>
internal static class WorkerAddressChecks
{
    /// <summary>Checks the addresses.</summary>
    public static IEnumerable<DoctorFinding> Run(ClusterPicture picture)
    {
        var hostCount = picture.Workers.Values.Select(worker => AddressName.HostOf(worker.RaftAddress)).Distinct(StringComparer.Ordinal).Count();
        foreach (var worker in picture.Workers.Values.Where(worker =>
            hostCount > 1 && (AddressName.IsLoopback(worker.GrpcAddress) || AddressName.IsLoopback(worker.RaftAddress))))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "advertised",
                $"worker {worker.WorkerId} registered as {worker.GrpcAddress} and {worker.RaftAddress}, but other machines cannot reach a loopback address",
                "configure the worker to announce a name that gateways and other workers can resolve");
        }

        // A worker with a new disk gets a new id at its old address.
        var activeWorkers = picture.Workers.Values.Where(worker => worker.State != "retired").ToArray();
        foreach (var (duplicates, address) in AddressName.FindShared(activeWorkers, worker => worker.GrpcAddress).Concat(AddressName.FindShared(activeWorkers, worker => worker.RaftAddress)))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "advertised",
                $"workers {string.Join(" and ", duplicates.Select(worker => worker.WorkerId))} registered the same address {address}",
                "give each worker its own address; copied containers often share an address");
        }
    }
}
