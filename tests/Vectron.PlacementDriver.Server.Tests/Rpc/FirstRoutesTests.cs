using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.VirtualTime;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests how calls wait for the first routes. <see cref="NewCollectionsTests"/> covers for how long.</summary>
[Collection(NonParallelCollection.Name)]
public sealed class FirstRoutesTests : IAsyncLifetime
{
    // The calls that may wait on one connection.
    private const int PerConnection = 200;

    private static readonly GetCollectionStatusRequest Status = new() { Name = "docs" };
    private static readonly CreateCollectionRequest Creation = new() { Name = "docs", Dimension = 4 };

    private readonly FakeTimeProvider time = new(DateTimeOffset.UtcNow);
    private RunningServer server = null!;

    private PlacementService.PlacementServiceClient Client => server.Placement;

    private int WaitingCount => server.Services.GetRequiredService<FirstRoutes>().WaitingCount;

    public async Task InitializeAsync()
    {
        var replication = new InMemoryReplicationHost(time);
        server = await RunningServer.StartAsync(
            replication, time, mapPeerEndpoints: null, options => options with { FirstRoutesWait = TimeSpan.FromSeconds(7) });
        await Eventually.TrueAsync(() => replication.Current.Identity is not null);
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "w:1", RaftAddress = "w:2", CpuCores = 2 });
        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
    }

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Fact]
    public async Task RouteCalls_Wait_AndTheWaitIsNoLatency()
    {
        var calls = Task.WhenAll(
            Client.GetCollectionStatusAsync(Status).ResponseAsync,
            Client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs" }).ResponseAsync,
            Client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest { Collection = "docs" }).ResponseAsync);
        await Eventually.TrueAsync(() => WaitingCount == 3);

        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
        await AdvanceUntilAsync(calls);

        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(server.Http, "/metrics"));
        metrics.Split('\n').Where(line => line.StartsWith("vectron_pd_rpc_duration_seconds_sum", StringComparison.Ordinal) && line.Contains("\"GetWorker\"", StringComparison.Ordinal))
            .Should().ContainSingle().Which.Split(' ')[1].Should().Match(seconds => double.Parse(seconds, null) < 0.9);
    }

    [Fact]
    public async Task LocalReadsAndOtherCalls_DoNotWait()
    {
        (await Client.GetCollectionStatusAsync(Status, new Metadata { { "consistency", "local" } })).Shards.Should().HaveCount(16);
        (await Client.ListCollectionsAsync(new ListCollectionsRequest())).Collections.Should().Equal("docs");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Call_NearItsDeadline_GetsTheRoutesAsTheyAre()
    {
        using var call = await CallNearTheDeadlineAsync();

        (await call).Shards.Should().HaveCount(16).And.OnlyContain(shard => !shard.Ready);
        call.GetTrailers().GetValue("vectron-starting").Should().Be("true");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Call_NearItsDeadlineWhileDeletedShardsRun_IsUnavailable()
    {
        using var call = await CallNearTheDeadlineAsync(reusesName: true);

        var failure = await FluentActions.Awaiting(() => call.ResponseAsync).Should().ThrowAsync<RpcException>();
        failure.Which.StatusCode.Should().Be(StatusCode.Unavailable);
        failure.Which.Status.Detail.Should().Contain("deleted collection");
    }

    [Fact]
    public async Task ClientLibrary_WaitsLongerThanOneAttempt()
    {
        time.Advance(TimeSpan.FromMinutes(1));
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "new", Dimension = 4 });
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [server.Grpc.Authority] });
        var answeredCount = 0;
        using var listener = new System.Diagnostics.Metrics.MeterListener { InstrumentPublished = (instrument, self) => self.EnableMeasurementEvents(instrument) };
        listener.SetMeasurementEventCallback<double>((instrument, _, _, _) => Interlocked.Add(ref answeredCount, instrument.Name == "vectron.pd.rpc.duration" ? 1 : 0));
        listener.Start();

        var call = client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "new" });
        await Eventually.TrueAsync(() => Volatile.Read(ref answeredCount) >= 2);
        call.IsCompleted.Should().BeFalse();
        time.Advance(TimeSpan.FromSeconds(7));

        (await call).Value.Shards.Should().HaveCount(16);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task WaitingCalls_AreBounded_AndCountInNoOverloadLimit()
    {
        var channels = Enumerable.Range(0, FirstRoutes.MaxWaitingCalls / PerConnection)
            .Select(_ => OpenSingleConnection())
            .ToList();
        var calls = new List<Task>();
        foreach (var client in channels.Select(channel => new PlacementService.PlacementServiceClient(channel)))
        {
            // The first answer tells the client how many streams the connection takes.
            await client.ListCollectionsAsync(new ListCollectionsRequest());
            calls.AddRange(Enumerable.Range(0, PerConnection).Select(_ => client.GetCollectionStatusAsync(Status).ResponseAsync));
            await Eventually.TrueAsync(() => WaitingCount == calls.Count);
            await AssertRefusedAsync(client);
        }

        for (var window = 0; window < 20; window++)
        {
            time.Advance(TimeSpan.FromMilliseconds(50));
            await AssertRefusedAsync(Client);
        }

        server.Services.GetRequiredService<AdmissionLimiters>().IsShedding.Should().BeFalse();
        await AdvanceUntilAsync(Task.WhenAll(calls));
        channels.ForEach(channel => channel.Dispose());
    }

    [Fact]
    public async Task WaitingCalls_OnAConnectionOfAProxy_AreBoundedForEachOfItsClients()
    {
        using var channel = OpenSingleConnection();
        var proxy = new PlacementService.PlacementServiceClient(channel);
        var firstClient = new Metadata { { "vectron-client-connection", "127.0.0.1:40001" } };
        var secondClient = new Metadata { { "vectron-client-connection", "127.0.0.1:40002" } };
        await proxy.ListCollectionsAsync(new ListCollectionsRequest());
        var calls = Enumerable.Range(0, PerConnection)
            .Select(_ => proxy.GetCollectionStatusAsync(Status, firstClient).ResponseAsync)
            .ToList();
        await Eventually.TrueAsync(() => WaitingCount == PerConnection);

        await AssertRefusedAsync(proxy, firstClient);
        calls.Add(proxy.GetCollectionStatusAsync(Status, secondClient).ResponseAsync);

        await Eventually.TrueAsync(() => WaitingCount == PerConnection + 1);
        await AdvanceUntilAsync(Task.WhenAll(calls));
    }

    [Fact]
    public async Task Stop_EndsWaitingCallsAtOnce()
    {
        var call = Client.GetCollectionStatusAsync(Status).ResponseAsync;
        await Eventually.TrueAsync(() => WaitingCount == 1);

        await server.StopAsync();

        (await FluentActions.Awaiting(() => call).Should().ThrowAsync<RpcException>()).Which.Status.Detail.Should().Contain("stopping");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Creation_OfAReusedName_PausesAfterItsCommit(bool isCustom)
    {
        await Client.DeleteCollectionAsync(new() { Name = "docs" });
        Task creation = isCustom
            ? new Admin.CollectionService.CollectionServiceClient(server.Channel)
                .CreateCustomCollectionAsync(new() { Name = "docs", Dimension = 4, Force = true }).ResponseAsync
            : Client.CreateCollectionAsync(Creation).ResponseAsync;
        await Eventually.TrueAsync(() => WaitingCount == 1);

        time.Advance(TimeSpan.FromMilliseconds(2_990));
        (await Client.ListCollectionsAsync(new())).Collections.Should().Equal("docs");
        WaitingCount.Should().Be(1);

        await AdvanceUntilAsync(creation);
    }

    [Fact]
    public async Task Creation_NewNamesDryRunsAndKeyedRepeats_DoNotPause_AndAStopAnswersOk()
    {
        var key = new Metadata { { "idempotency-key", "once" } };
        await Client.DeleteCollectionAsync(new() { Name = "docs" });
        await new Admin.DryRunService.DryRunServiceClient(server.Channel)
            .DryRunAsync(new() { CreateCollection = Creation }).ResponseAsync.WaitAsync(Eventually.Limit);
        var first = Client.CreateCollectionAsync(Creation, key).ResponseAsync;
        await Eventually.TrueAsync(() => WaitingCount == 1);

        var repeat = Client.CreateCollectionAsync(Creation, key).ResponseAsync;
        var other = Client.CreateCollectionAsync(new() { Name = "new", Dimension = 4 }).ResponseAsync;
        await Task.WhenAll(repeat, other).WaitAsync(Eventually.Limit);
        WaitingCount.Should().Be(1);
        await server.StopAsync();

        (await first).Success.Should().BeTrue();
    }

    [Theory]
    [InlineData(10, 3_000)]
    [InlineData(3, 2_675)] // An attempt of the client library, less 300 ms and a poll.
    public async Task Pause_EndsAfterThreeSeconds_OrBeforeTheDeadline(int timeout, int endMs)
    {
        await Client.DeleteCollectionAsync(new() { Name = "docs" });
        var call = new InProcessCallContext("CreateCollection", time.GetUtcNow().UtcDateTime.AddSeconds(timeout));
        var replication = (InMemoryReplicationHost)server.Services.GetRequiredService<IReplicationHost>();
        replication.Apply(CollectionRequests.ToCommand(Creation));

        var pause = server.Services.GetRequiredService<FirstRoutes>().PauseCreationAsync("docs", call);
        pause.IsCompleted.Should().BeFalse();
        time.Advance(TimeSpan.FromMilliseconds(endMs));

        await pause.WaitAsync(Eventually.Limit);
    }

    // A call that is admitted instead would wait for ever, because the node's clock stands still.
    private static async Task AssertRefusedAsync(
        PlacementService.PlacementServiceClient client, Metadata? headers = null)
    {
        var call = () => client.GetCollectionStatusAsync(Status, headers).ResponseAsync.WaitAsync(Eventually.Limit);

        (await call.Should().ThrowAsync<RpcException>().WithMessage("*too many calls are waiting*"))
            .Which.StatusCode.Should().Be(StatusCode.Unavailable);
    }

    // By default, a channel may open a second connection, on which further calls could wait.
    private GrpcChannel OpenSingleConnection() => GrpcChannel.ForAddress(server.Grpc, new GrpcChannelOptions
    {
        HttpHandler = new SocketsHttpHandler { EnableMultipleHttp2Connections = false, UseProxy = false },
        DisposeHttpClient = true,
    });

    // Puts the node's clock ahead, so that the deadline is near for the node, but far away for the client.
    private async Task<AsyncUnaryCall<GetCollectionStatusResponse>> CallNearTheDeadlineAsync(bool reusesName = false)
    {
        time.Advance(TimeSpan.FromMinutes(5));
        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
        await Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" });
        var name = reusesName ? "docs" : "new";
        var near = time.GetUtcNow().UtcDateTime.AddSeconds(-30);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 }, deadline: near);
        return Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name }, deadline: near);
    }

    private async Task AdvanceUntilAsync(Task task)
    {
        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromMilliseconds(250));
            return task.IsCompleted;
        });
        await task;
    }
}
