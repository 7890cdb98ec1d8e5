using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

[Collection(NonParallelCollection.Name)]
public sealed class StaleRoutesTests : IAsyncLifetime
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider time = new();
    private readonly InMemoryReplicationHost replication;
    private RunningServer server = null!;

    public StaleRoutesTests() => replication = new InMemoryReplicationHost(time);

    private PlacementService.PlacementServiceClient Client => server.Placement;

    public async Task InitializeAsync()
    {
        await StartAsync(MaxAge);
        await Eventually.TrueAsync(() => replication.Current.Identity is not null);
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "w:1", RaftAddress = "w:2" });
        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        (await ReadRoutesAsync()).Should().AllBe("current");
    }

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Theory]
    [InlineData(RaftRole.Candidate)]
    [InlineData(RaftRole.Follower)]
    [InlineData(RaftRole.Leader)]
    public async Task RouteCalls_WithoutAMajority_AreStaleUntilTheLimit(RaftRole role)
    {
        LoseMajority(role);

        time.Advance(MaxAge);
        (await ReadRoutesAsync()).Should().AllBe("stale by 20000");

        time.Advance(TimeSpan.FromMilliseconds(1));
        (await ReadRoutesAsync()).Should().AllBe("Unavailable");
        using var http = new HttpClient();
        (await http.GetStringAsync(new Uri(server.Http, "/metrics"))).Should().MatchRegex(@"\nvectron_pd_rpc_stale_answers_total\S* 5\s");
    }

    [Fact]
    public async Task CheckForStaleRoutes_WhenTheyAreTurnedOff_Passes()
    {
        LoseMajority();
        await RestartAsync(TimeSpan.Zero);

        (await CheckAsync("/healthz?stale-routes")).Should().Be("200 ok\n");
    }

    [Fact]
    public async Task CheckForStaleRoutes_WithoutAMajority_PassesUntilTheLimit()
    {
        LoseMajority();

        time.Advance(MaxAge);
        (await CheckAsync("/healthz?stale-routes")).Should().Be("200 ok\n");

        time.Advance(TimeSpan.FromMilliseconds(1));
        (await CheckAsync("/healthz?stale-routes")).Should().Be("503 no stale routes\n");
    }

    [Fact]
    public async Task CheckForStaleRoutes_AfterARestartWithoutAMajority_Fails_ButThePlainCheckPasses()
    {
        LoseMajority();
        await RestartAsync(MaxAge);

        (await CheckAsync("/healthz?stale-routes")).Should().Be("503 no stale routes\n");
        (await CheckAsync("/healthz")).Should().Be("200 ok\n");
    }

    [Fact]
    public async Task CheckForStaleRoutes_OfARemovedNode_Fails()
    {
        LoseMajority(RaftRole.Stopped);

        (await CheckAsync("/healthz?stale-routes")).Should().Be("503 no stale routes\n");
    }

    [Fact]
    public async Task IdleNode_ConfirmsThatItIsUpToDate()
    {
        // A new node, which gets no calls. Only its periodic read can confirm its state.
        await RestartAsync(MaxAge);
        var staleReads = server.Services.GetRequiredService<StaleReads>();
        time.Advance(2 * MaxAge);

        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return staleReads.Age < MaxAge;
        });
    }

    [Fact]
    public async Task OtherCalls_WithoutAMajority_AreRefused()
    {
        LoseMajority();

        string[] answers =
        [
            await DescribeAsync(Client.ListWorkersAsync(new ListWorkersRequest())),
            await DescribeAsync(Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" })),
            await DescribeAsync(Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" })),
        ];

        answers.Should().AllBe("Unavailable");
    }

    [Fact]
    public async Task RouteCalls_ThatAskForLinearizability_AreNeverStale()
    {
        LoseMajority();
        await using var library = new PlacementDriverClient(
            new PlacementDriverClientOptions { Addresses = [server.Grpc.Authority], CallTimeout = TimeSpan.FromMilliseconds(500) });

        (await ReadRoutesAsync(headers: new Metadata { { "consistency", "linearizable" } })).Should().AllBe("Unavailable");
        await FluentActions.Awaiting(() => library.ListCollectionsAsync(new ListCollectionsRequest())).Should().ThrowAsync<PlacementDriverException>();
    }

    [Fact]
    public async Task RouteCalls_ForACollectionThatTheStaleStateLacks_NeverSayNotFound()
    {
        (await ReadRoutesAsync("other")).Should().Equal("NotFound", "NotFound", "NotFound", "current", "current");

        LoseMajority();

        (await ReadRoutesAsync("other")).Should().Equal("Unavailable", "Unavailable", "Unavailable", "stale by 0", "stale by 0");
    }

    [Fact]
    public async Task RouteCalls_OnARemovedOrDivergedNode_AreRefused()
    {
        LoseMajority(RaftRole.Stopped);

        (await ReadRoutesAsync()).Should().AllBe("Unavailable");
    }

    [Fact]
    public async Task RouteCalls_OnANodeThatStartedWithoutAMajority_AreRefused()
    {
        LoseMajority();
        await RestartAsync(MaxAge);

        (await ReadRoutesAsync()).Should().AllBe("Unavailable");
    }

    [Fact]
    public async Task RouteCalls_ByDefault_AreNeverStale()
    {
        await RestartAsync(TimeSpan.Zero);
        (await ReadRoutesAsync()).Should().AllBe("current");

        LoseMajority();

        (await ReadRoutesAsync()).Should().AllBe("Unavailable");
    }

    private static async Task<string> DescribeAsync<T>(AsyncUnaryCall<T> call)
    {
        try
        {
            await call;
            return call.GetTrailers().GetValue("vectron-stale") is { } age ? $"stale by {age}" : "current";
        }
        catch (RpcException failure)
        {
            return failure.StatusCode.ToString();
        }
    }

    private Task<string[]> ReadRoutesAsync(string collection = "docs", Metadata? headers = null) => Task.WhenAll(
        DescribeAsync(Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = collection }, headers)),
        DescribeAsync(Client.GetWorkerAsync(new GetWorkerRequest { Collection = collection }, headers)),
        DescribeAsync(Client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest { Collection = collection }, headers)),
        DescribeAsync(Client.ListCollectionsAsync(new ListCollectionsRequest(), headers)),
        DescribeAsync(Client.ListRerankersAsync(new ListRerankersRequest(), headers)));

    private async Task<string> CheckAsync(string path)
    {
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri(server.Http, path));
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    private void LoseMajority(RaftRole role = RaftRole.Candidate)
    {
        replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "no majority"));
        replication.UpdateStatus(status => status with { Role = role });
    }

    private async Task StartAsync(TimeSpan maxAge) =>
        server = await RunningServer.StartAsync(replication, time, mapPeerEndpoints: null, options => options with { StaleRoutes = maxAge });

    private async Task RestartAsync(TimeSpan maxAge)
    {
        await server.DisposeAsync();
        await StartAsync(maxAge);
    }
}
