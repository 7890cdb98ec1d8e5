using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks that every call returns the expected status code.</summary>
/// <remarks>A collection is <i>uncertain</i> while a call to create or delete it has had no response.</remarks>
internal sealed class StatusCheck : IContractCheck
{
    private static readonly StatusCode[] NoExpectation = [];

    public string Name => "status";

    public string Rule => "Every call returns the expected status code.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        var expected = GetExpectedStatuses(exchange, cluster);
        var hasExpectation = expected.Length > 0;
        if (hasExpectation && !expected.Contains(exchange.Status))
        {
            yield return $"{exchange.Status} ({exchange.ErrorDetail}) at attempt {exchange.Attempts}, "
                + $"expected {string.Join(" or ", expected)}";
        }
        else if (exchange.Status != StatusCode.OK && exchange.ErrorDetail.Length == 0)
        {
            yield return $"{exchange.Status} without an error message";
        }
    }

    private static StatusCode[] GetExpectedStatuses(Exchange exchange, ObservedCluster cluster) => exchange.Request switch
    {
        CreateCollectionRequest request => GetExpectedForCreate(request, exchange, cluster),
        DeleteCollectionRequest request => GetExpectedForDelete(request, exchange, cluster),
        GetCollectionStatusRequest request => GetExpectedForRead(request.Name, exchange.Status, cluster),
        GetWorkerRequest request => GetExpectedForRead(request.Collection, exchange.Status, cluster),
        ListWorkersForCollectionRequest request => GetExpectedForRead(request.Collection, exchange.Status, cluster),
        DrainWorkerRequest => [StatusCode.OK, StatusCode.FailedPrecondition],
        RemoveWorkerRequest => [StatusCode.OK, StatusCode.FailedPrecondition],
        _ => [StatusCode.OK],
    };

    private static StatusCode[] GetExpectedForCreate(
        CreateCollectionRequest request, Exchange exchange, ObservedCluster cluster)
    {
        if (cluster.IsUncertain(request.Name))
        {
            return [StatusCode.OK, StatusCode.AlreadyExists];
        }

        if (cluster.FindCertainCollection(request.Name) is not null)
        {
            return [StatusCode.AlreadyExists];
        }

        var canPlaceReplicas =
            cluster.Workers.Values.Any(worker => worker.LastHeartbeatAt is not null && !worker.IsSearchOnly);
        if (!canPlaceReplicas)
        {
            return [StatusCode.FailedPrecondition];
        }

        // An earlier attempt may have created the collection.
        return exchange.WasRetried ? [StatusCode.OK, StatusCode.AlreadyExists] : [StatusCode.OK];
    }

    private static StatusCode[] GetExpectedForDelete(
        DeleteCollectionRequest request, Exchange exchange, ObservedCluster cluster)
    {
        if (cluster.IsUncertain(request.Name) || exchange.WasRetried)
        {
            return [StatusCode.OK, StatusCode.NotFound];
        }

        return cluster.FindCertainCollection(request.Name) is null ? [StatusCode.NotFound] : [StatusCode.OK];
    }

    private static StatusCode[] GetExpectedForRead(string collection, StatusCode actual, ObservedCluster cluster)
    {
        if (cluster.IsUncertain(collection))
        {
            return NoExpectation;
        }

        if (cluster.FindCertainCollection(collection) is null)
        {
            return [StatusCode.NotFound];
        }

        // The driver may refuse routes while workers still run a deleted collection of the same name.
        var isToleratedRefusal = actual == StatusCode.Unavailable && cluster.HasDeletedShards(collection);
        return isToleratedRefusal ? NoExpectation : [StatusCode.OK];
    }
}
