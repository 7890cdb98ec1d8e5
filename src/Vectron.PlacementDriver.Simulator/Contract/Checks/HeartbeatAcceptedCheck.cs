using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that heartbeats of registered workers are accepted.</summary>
internal sealed class HeartbeatAcceptedCheck : IContractCheck
{
    public string Name => "heartbeat-accepted";

    public string Rule =>
        "A registered worker's heartbeat gets ok = true, unless an operator has removed or retired the worker. "
        + "An unknown worker's heartbeat gets ok = false and a reason.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Response: HeartbeatResponse response })
        {
            yield break;
        }

        var sender = cluster.FindSender(request);
        if (response.Ok)
        {
            if (sender is null)
            {
                yield return $"worker '{request.WorkerId}' never registered but got ok = true";
            }

            yield break;
        }

        if (response.Message.Length == 0)
        {
            yield return "ok is false, but the message field gives no reason";
        }

        if (sender is null || HeartbeatRefusal.IsOnPurpose(response))
        {
            yield break;
        }

        // An older state does not know the workers that registered later, or the replicas that were added later.
        if (cluster.ReportsForgottenState(sender, request))
        {
            cluster.WasForgottenStateRefused = true;
            yield break;
        }

        if (!MayBeRefused(request, sender))
        {
            yield return $"worker {sender.Id} is registered but got ok = false: {response.Message}";
        }
    }

    // The driver may refuse a worker that has state from another driver: a shard or an epoch that this driver never
    // gave to the worker.
    private static bool MayBeRefused(HeartbeatRequest request, ObservedWorker sender)
    {
        var showedForeignStateEarlier = sender.HasForeignState;
        return showedForeignStateEarlier || sender.ReportsUnassignedShard(request);
    }
}
