using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that every call returns the expected status code.</summary>
internal sealed class StatusCheck(ImmutableArray<string> unimplementedAllowed) : IContractCheck
{
    public string Name => "status";

    public string Sentence => "Every call returns the expected status code.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        if (unimplementedAllowed.Contains(exchange.Method) && exchange.Status == StatusCode.Unimplemented)
        {
            yield break;
        }

        var expected = Expected(exchange, cluster);
        if (expected.Length > 0 && !expected.Contains(exchange.Status))
        {
            yield return $"{exchange.Status} ({exchange.Detail}) after {exchange.Attempts} attempt(s), "
                + $"expected {string.Join(" or ", expected)}";
        }
        else if (exchange.Status != StatusCode.OK && exchange.Detail.Length == 0)
        {
            yield return $"{exchange.Status} without an error message";
        }
    }

    // Returns the acceptable status codes, or an empty array if any is acceptable.
    private static StatusCode[] Expected(Exchange exchange, ObservedCluster cluster) => exchange.Request switch
    {
        CreateCollectionRequest request => ExpectedForCreate(request, exchange, cluster),
        DeleteCollectionRequest request => ExpectedForDelete(request, exchange, cluster),
        GetCollectionStatusRequest request => ExpectedForRead(request.Name, cluster),
        GetWorkerRequest request => ExpectedForRead(request.Collection, cluster),
        ListWorkersForCollectionRequest request => ExpectedForRead(request.Collection, cluster),
        DrainWorkerRequest => [StatusCode.OK, StatusCode.FailedPrecondition],
        RemoveWorkerRequest => [StatusCode.OK, StatusCode.FailedPrecondition],
        _ => [StatusCode.OK],
    };

    private static StatusCode[] ExpectedForCreate(
        CreateCollectionRequest request, Exchange exchange, ObservedCluster cluster)
    {
        if (cluster.IsUncertain(request.Name))
        {
            return [StatusCode.OK, StatusCode.AlreadyExists];
        }

        if (cluster.Existing(request.Name) is not null)
        {
            return [StatusCode.AlreadyExists];
        }

        if (!cluster.Workers.Values.Any(worker => worker.LastHeartbeatAt is not null && !worker.SearchOnly))
        {
            return [StatusCode.FailedPrecondition];
        }

        return exchange.WasRetried ? [StatusCode.OK, StatusCode.AlreadyExists] : [StatusCode.OK];
    }

    private static StatusCode[] ExpectedForDelete(
        DeleteCollectionRequest request, Exchange exchange, ObservedCluster cluster)
    {
        if (cluster.IsUncertain(request.Name) || exchange.WasRetried)
        {
            return [StatusCode.OK, StatusCode.NotFound];
        }

        return cluster.Existing(request.Name) is null ? [StatusCode.NotFound] : [StatusCode.OK];
    }

    private static StatusCode[] ExpectedForRead(string collection, ObservedCluster cluster)
    {
        if (cluster.IsUncertain(collection))
        {
            return [];
        }

        return cluster.Existing(collection) is null ? [StatusCode.NotFound] : [StatusCode.OK];
    }
}
