using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the epoch of the assignment lists.</summary>
internal sealed class AssignmentsEpochCheck : IContractCheck
{
    private readonly Dictionary<string, ulong> highestEpochs = new(StringComparer.Ordinal);

    // The workers that have got an empty list since a silent restore, which shows that the driver has noticed it.
    private readonly HashSet<string> workersWithWithheldList = new(StringComparer.Ordinal);

    public string Name => "assignments-epoch";

    public string Rule => "assignments_epoch starts at 1 and never goes backwards for a worker.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Response: HeartbeatResponse { Ok: true } response })
        {
            yield break;
        }

        var isListEmpty = exchange.Assignments is { Items.Length: 0, Problems.Length: 0 };
        if (cluster.WasSilentlyRestored && isListEmpty)
        {
            workersWithWithheldList.Add(request.WorkerId);
        }

        // A driver whose state was replaced by an older copy cannot know which epochs it has sent, because heartbeats
        // carry none. Workers drop a list with a lower epoch. Once the driver has noticed, such a list must be empty.
        var mayGoBackwards =
            cluster.WasSilentlyRestored && (isListEmpty || !workersWithWithheldList.Contains(request.WorkerId));
        var highestEpoch = highestEpochs.GetValueOrDefault(request.WorkerId);
        if (response.AssignmentsEpoch == 0)
        {
            yield return "assignments_epoch is missing";
        }
        else if (response.AssignmentsEpoch < highestEpoch && !mayGoBackwards)
        {
            yield return $"worker {request.WorkerId} got epoch {response.AssignmentsEpoch} after epoch {highestEpoch}";
        }

        highestEpochs[request.WorkerId] = Math.Max(highestEpoch, response.AssignmentsEpoch);
    }
}
