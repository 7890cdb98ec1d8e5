using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the epoch of the assignment lists.</summary>
internal sealed class AssignmentsEpochCheck : IContractCheck
{
    private readonly Dictionary<string, ulong> highestEpochs = new(StringComparer.Ordinal);

    public string Name => "assignments-epoch";

    public string Rule => "assignments_epoch starts at 1 and never goes backwards for a worker.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Response: HeartbeatResponse { Ok: true } response })
        {
            yield break;
        }

        var highestEpoch = highestEpochs.GetValueOrDefault(request.WorkerId);
        if (response.AssignmentsEpoch == 0)
        {
            yield return "assignments_epoch is missing";
        }
        else if (response.AssignmentsEpoch < highestEpoch && !IsAllowedAfterRestore(exchange, cluster))
        {
            yield return $"worker {request.WorkerId} got epoch {response.AssignmentsEpoch} after epoch {highestEpoch}";
        }

        highestEpochs[request.WorkerId] = Math.Max(highestEpoch, response.AssignmentsEpoch);
    }

    // If the driver's state was replaced by an older copy without the driver's knowledge, the epoch may go backwards.
    // That is allowed as long as the assignment lists are empty, because workers ignore an empty list.
    private static bool IsAllowedAfterRestore(Exchange exchange, ObservedCluster cluster) =>
        cluster.WasSilentlyRestored && exchange.Assignments is { Items.Length: 0, Problems.Length: 0 };
}
