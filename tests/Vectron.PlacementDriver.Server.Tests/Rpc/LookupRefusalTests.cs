using System.Runtime.ExceptionServices;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Lookups are refused in floods during an outage, so a refusal must be cheap, and one that gRPC may retry.</summary>
public sealed class LookupRefusalTests : ServiceFixture
{
    [Theory]
    [InlineData("none", true, StatusCode.NotFound)]
    [InlineData("", true, StatusCode.InvalidArgument)]
    [InlineData("none", false, StatusCode.Unavailable)]
    public async Task Refusal_IsATrailersOnlyResponse(string collection, bool hasLeader, StatusCode expected)
    {
        if (!hasLeader)
        {
            Replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "no leader"));
        }

        using var response = await GetWorkerAsync(collection);

        response.Headers.GetValues("grpc-status").Should().Equal($"{(int)expected}");
        response.Headers.GetValues("vectron-role").Should().Equal("leader");
        (await response.Content.ReadAsByteArrayAsync()).Should().BeEmpty();
        response.TrailingHeaders.Should().BeEmpty();
    }

    [Theory]
    [InlineData(false, "not found")]
    [InlineData(true, "has no healthy replica")]
    public async Task Lookup_WithoutARoute_IsRefusedWithoutAnException(bool exists, string reason)
    {
        var (name, exceptionCount) = ($"unrouted-{exists}", 0);
        if (exists)
        {
            await AddWorkersAsync(1);
            await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 });
            await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "restarted:1", RaftAddress = Replication.Current.Workers[1].RaftAddress });
        }

        AppDomain.CurrentDomain.FirstChanceException += Count;
        using var response = await GetWorkerAsync(name);
        AppDomain.CurrentDomain.FirstChanceException -= Count;

        response.Headers.GetValues("grpc-message").Single().Should().Contain(name).And.Contain(reason);
        response.Headers.Contains("vectron-no-replica").Should().Be(exists);
        exceptionCount.Should().Be(0);

        // Other tests run in this process, so only exceptions about this collection count.
        void Count(object? sender, FirstChanceExceptionEventArgs thrown) =>
            Interlocked.Add(ref exceptionCount, thrown.Exception is RpcException refusal && refusal.Status.Detail.Contains(name, StringComparison.Ordinal) ? 1 : 0);
    }

    private Task<HttpResponseMessage> GetWorkerAsync(string collection) =>
        RawCall.SendAsync(Server.Grpc, "GetWorker", RawCall.CreateFrame(new GetWorkerRequest { Collection = collection }));
}
