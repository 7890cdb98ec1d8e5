using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that heartbeats of registered workers are accepted.</summary>
internal sealed class HeartbeatAcceptedCheck : IContractCheck
{
    public string Name => "heartbeat-accepted";

    public string Rule =>
        "A registered worker's heartbeat gets ok = true. An unknown worker's heartbeat gets ok = false and a reason.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Response: HeartbeatResponse response })
        {
            yield break;
        }

        var sender = cluster.FindSender(request);
        if (!response.Ok && response.Message.Length == 0)
        {
            yield return "ok is false, but the message field gives no reason";
        }

        if (response.Ok && sender is null)
        {
            yield return $"worker '{request.WorkerId}' never registered but got ok = true";
        }
        else if (!response.Ok && sender is not null && !ReportsForeignShard(request, sender))
        {
            yield return $"worker {sender.Id} is registered but got ok = false: {response.Message}";
        }
    }

    // A shard is foreign if the driver never assigned it to the worker. The contract requires the driver to refuse a
    // heartbeat that reports such a shard.
    private static bool ReportsForeignShard(HeartbeatRequest request, ObservedWorker sender) =>
        sender.HasForeignState || sender.ReportsUnassignedShard(request);
}
