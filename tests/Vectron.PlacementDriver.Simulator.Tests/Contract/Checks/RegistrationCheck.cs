using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks the response to a worker's registration.</summary>
internal sealed class RegistrationCheck : IContractCheck
{
    public string Name => "registration";

    public string Rule =>
        "A worker gets a decimal id. Each Raft address always gets the same id, and no two addresses share one.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: RegisterWorkerRequest request, Response: RegisterWorkerResponse response })
        {
            yield break;
        }

        if (!response.Success)
        {
            yield return "success is false";
        }

        if (!ObservedCluster.TryParseId(response.WorkerId, out var id))
        {
            yield return $"worker_id '{response.WorkerId}' is not a positive decimal number";
            yield break;
        }

        foreach (var knownWorker in cluster.Workers.Values)
        {
            var hasSameId = knownWorker.Id == id;
            var hasSameAddress = knownWorker.RaftAddress == request.RaftAddress;
            if (hasSameId && !hasSameAddress)
            {
                yield return $"{request.RaftAddress} got id {id}, which belongs to {knownWorker.RaftAddress}";
            }
            else if (hasSameAddress && !hasSameId)
            {
                yield return $"{request.RaftAddress} got id {id}, but earlier it had id {knownWorker.Id}";
            }
        }
    }
}
