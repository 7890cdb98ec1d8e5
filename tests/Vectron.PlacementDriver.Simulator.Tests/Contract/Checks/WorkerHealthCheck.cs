using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks that workers are correctly listed as healthy or unhealthy.</summary>
internal sealed class WorkerHealthCheck : IContractCheck
{
    public string Name => "worker-health";

    public string Rule => "A worker that sends heartbeats is healthy. A worker that has been silent for a minute is unhealthy.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Response is not ListWorkersResponse response)
        {
            yield break;
        }

        foreach (var listedWorker in response.Workers)
        {
            if (!ObservedCluster.TryParseId(listedWorker.WorkerId, out var id))
            {
                continue;
            }

            var worker = cluster.Workers.GetValueOrDefault(id);
            if (worker?.LastHeartbeatAt is not { } lastHeartbeat)
            {
                continue;
            }

            var silence = exchange.CompletedAt - lastHeartbeat;
            var isWronglyHealthy = listedWorker.Healthy && silence > ObservedWorker.DeadAfter;
            var isWronglyUnhealthy = !listedWorker.Healthy && silence < ObservedWorker.AliveWithin;
            if (isWronglyHealthy || isWronglyUnhealthy)
            {
                yield return
                    $"worker {id} is listed with healthy = {listedWorker.Healthy}, but its last heartbeat was {silence.TotalSeconds:0} s ago";
            }
        }
    }
}
