using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>
/// Relates refused calls to silent workers. Only the nodes know of the refusals, and only the state knows of the
/// silence.
/// </summary>
internal static class RefusedWorkers
{
    private const int MaxListedIds = 100;

    /// <summary>Names the silenced workers in the finding about certificates, and corrects their own advice.</summary>
    public static void RelateFindings(GetClusterStatusResponse status, PlacementSnapshot snapshot)
    {
        RelateExpiries(status, snapshot);
        RelateOtherRefusals(status, snapshot);
        RelateLimits(status, snapshot);
    }

    private static void RelateLimits(GetClusterStatusResponse status, PlacementSnapshot snapshot)
    {
        var findings = status.Health.NodeFindings.Where(finding => finding.Is(Checks.ClientLimited));
        foreach (var (finding, limit) in findings.Zip(LimitedClientChecker.FindLimits(status)))
        {
            var addresses = LimitedClientChecker.FindRefusals(status, limit)
                .Select(refusal => refusal.WorkerRaftAddress)
                .ToHashSet();

            // A connection is closed before its caller is known, so it may be any worker's.
            var mayRefuseAny = limit == NodeLimit.Connections && finding.Degrades;
            finding.Summary.RelatedWorkerIds.AddRange(FindUnheardWorkers(snapshot)
                .Where(worker => mayRefuseAny || addresses.Contains(worker.RaftAddress))
                .Select(worker => worker.Id));
        }
    }

    private static void RelateOtherRefusals(GetClusterStatusResponse status, PlacementSnapshot snapshot)
    {
        if (status.Health.NodeFindings.FirstOrDefault(each => each.Is(Checks.ClientRefused)) is { } finding)
        {
            var addresses = RefusedClientChecker.FindRefusals(status)
                .Select(refusal => refusal.WorkerRaftAddress)
                .ToHashSet();
            var silenced = FindUnheardWorkers(snapshot).Where(worker => addresses.Contains(worker.RaftAddress));
            NameSilencedWorkers(finding, [.. silenced.Select(worker => worker.Id)]);
        }
    }

    private static IEnumerable<Worker> FindUnheardWorkers(PlacementSnapshot snapshot) =>
        snapshot.Workers.Values.Where(worker => worker is { Healthy: false, IsRetired: false } or { IsSuspect: true });

    private static void RelateExpiries(GetClusterStatusResponse status, PlacementSnapshot snapshot)
    {
        var refusalsByWorker = FindRefusalsOfSilentWorkers(status, snapshot);
        if (refusalsByWorker.Count == 0)
        {
            return;
        }

        // The checker reports the refused clients in one error for each authority, in this order.
        var authorities = ClientCertificateChecker.FindClients(status, ClientCertificateState.Refused)
            .Select(client => client.ExpiringAuthority)
            .Distinct(StringComparer.Ordinal);
        var errors = status.Health.NodeFindings.Where(ClientCertificateChecker.IsRefusal);
        foreach (var (finding, authority) in errors.Zip(authorities))
        {
            var silenced = refusalsByWorker.Where(each => each.Value.ExpiringAuthority == authority);
            NameSilencedWorkers(finding, [.. silenced.Select(each => each.Key)]);
        }

        foreach (var finding in status.Health.Findings.Where(finding => finding.Is(Checks.WorkerDown)))
        {
            if (finding.WorkerIds is [var workerId] && refusalsByWorker.TryGetValue(workerId, out var refusal))
            {
                var whose = refusal.ExpiringAuthority.Length == 0 ? "its" : "its authority's";
                finding.Advice = $"{whose} certificate has expired: renew that, and reload its proxy. "
                    + "Do not restart the worker, because it would exit at its start";
                finding.Commands.Clear();
                finding.NextStep = "";
            }
        }

        foreach (var finding in status.Health.Findings.Where(finding => finding.Is(Checks.CommonCause)))
        {
            // A large group lists only its first workers, so any refused worker may belong to it.
            var omitsWorkers = finding.Count > finding.WorkerIds.Count;
            if (omitsWorkers || finding.WorkerIds.Any(refusalsByWorker.ContainsKey))
            {
                finding.Advice = "renew the expired certificates of the refused workers, and reload their proxies. "
                    + $"If workers stay silent, {finding.Advice}";
            }
        }
    }

    private static SortedDictionary<ulong, ClientCertificateUse> FindRefusalsOfSilentWorkers(
        GetClusterStatusResponse status, PlacementSnapshot snapshot)
    {
        SortedDictionary<ulong, ClientCertificateUse> refusalsByWorker = [];
        var refusals = ClientCertificateChecker.FindClients(status, ClientCertificateState.Refused)
            .ToDictionary(client => client.Identity, StringComparer.Ordinal);
        if (refusals.Count == 0)
        {
            return refusalsByWorker;
        }

        foreach (var worker in FindUnheardWorkers(snapshot))
        {
            if (refusals.TryGetValue($"worker/{worker.RaftAddress}", out var refusal))
            {
                refusalsByWorker.Add(worker.Id, refusal);
            }
        }

        return refusalsByWorker;
    }

    private static void NameSilencedWorkers(HealthFinding finding, ulong[] workerIds)
    {
        finding.WorkerIds.AddRange(workerIds.Take(MaxListedIds));
        if (workerIds.Length > 0)
        {
            finding.Advice += ". Do not restart a refused worker";
            finding.WarnsAgainstRestart = true;
        }

        finding.Problem += workerIds switch
        {
            [] => "",
            [var workerId] => $". That is why worker {workerId} is silent",
            _ => $". That is why {workerIds.Length} workers are silent",
        };
    }
}
