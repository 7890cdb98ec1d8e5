using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks which workers are shown as healthy.</summary>
internal sealed class WorkerHealthCheck : IContractCheck
{
    public string Name => "worker-health";

    public string Sentence => "A worker that sends heartbeats is healthy. A worker that has been silent for a minute is unhealthy.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Response is not ListWorkersResponse response)
        {
            yield break;
        }

        foreach (var listed in response.Workers)
        {
            if (!ObservedCluster.TryParseId(listed.WorkerId, out var id)
                || cluster.Workers.GetValueOrDefault(id)?.LastHeartbeatAt is not { } lastHeartbeat)
            {
                continue;
            }

            var silence = exchange.At - lastHeartbeat;
            if (listed.Healthy ? silence > ObservedWorker.DeadAfter : silence < ObservedWorker.AliveWithin)
            {
                yield return
                    $"worker {id} is healthy={listed.Healthy} {silence.TotalSeconds:0} s after its last heartbeat";
            }
        }
    }
}
