using System.Net;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Server.Tests.Shedding;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.LargeReads;

/// <summary>Tests over the network which calls take turns, and how a shared answer is sent.</summary>
public sealed class LargeReadTests : ServiceFixture
{
    private LargeReadMiddleware LargeReads => Server.Services.GetRequiredService<LargeReadMiddleware>();

    [Theory]
    [InlineData("ListWorkers")]
    [InlineData("ListCollections")]
    [InlineData("GetClusterStatus")]
    [InlineData("DescribeWorkers")]
    [InlineData("Watch")]
    [InlineData("TakeBackup")]
    [InlineData("/metrics")]
    [InlineData("/ui/api/feed")]
    [Trait("Category", "Long")]
    public async Task LargeRead_WaitsForItsTurn_WhileHeartbeatsAndRoutesAreServed(string call)
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "small", Dimension = 4 });
        AddCollectionsWithLongNames(50);
        Replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 300)]));
        Replication.Apply(new CreateCollection("large", 4, Distance.Cosine));
        LargeReads.Turns.AddSendingBytes(TurnScheduler.MaxSendingBytes);

        var waiting = CallAsync(call);
        await Eventually.TrueAsync(() => LargeReads.Turns.WaitingCount == 1);
        (await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" })).Ok.Should().BeTrue();
        (await GetRoutesAsync("small")).Shards.Should().NotBeEmpty();
        (await GetRoutesAsync("large")).Shards.Should().HaveCount(300);
        waiting.IsCompleted.Should().BeFalse();

        LargeReads.Turns.AddSendingBytes(-TurnScheduler.MaxSendingBytes);
        await waiting.WaitAsync(Eventually.Limit);
    }

    [Theory]
    [InlineData("ListWorkers")]
    [InlineData("ListCollections")]
    [InlineData("ListRerankers")]
    public async Task TinyList_IsAnswered_WhileLargeAnswersFillTheNetwork(string call)
    {
        await AddWorkersAsync(3);
        AddCollectionsWithLongNames(2);
        LargeReads.Turns.AddSendingBytes(TurnScheduler.MaxSendingBytes);

        await CallAsync(call).WaitAsync(Eventually.Limit);

        LargeReads.Turns.WaitingCount.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ListCollections_TakesATurnOnlyOnceItIsLarge()
    {
        await AddWorkersAsync(3);
        AddCollectionsWithLongNames(200);
        var turns = await TakeAllTurnsAsync();

        var small = await Client.ListCollectionsAsync(new()).ResponseAsync.WaitAsync(Eventually.Limit);
        small.Collections.Should().Equal(Replication.Current.Collections.Keys);

        AddCollectionsWithLongNames(200);
        using var large = Client.ListCollectionsAsync(new());
        await Eventually.TrueAsync(() => LargeReads.Turns.WaitingCount == 2);
        turns.ForEach(turn => LargeReads.Turns.End(turn));
        (await large).Collections.Should().Equal(Replication.Current.Collections.Keys);
    }

    [Fact]
    public async Task ListWorkers_ThatHasWaited_ShowsTheNewestState()
    {
        AddWorkersWithLongNames(500);
        LargeReads.Turns.AddSendingBytes(TurnScheduler.MaxSendingBytes);
        using var call = Client.ListWorkersAsync(new ListWorkersRequest());
        await Eventually.TrueAsync(() => LargeReads.Turns.WaitingCount == 1);
        Replication.Apply(BusyFleet.CreateRegistration(501));

        LargeReads.Turns.AddSendingBytes(-TurnScheduler.MaxSendingBytes);

        (await call).Workers.Should().HaveCount(501);
        call.GetTrailers().GetValue("vectron-applied-index").Should().Be($"{Replication.Current.AppliedIndex}");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ListWorkers_WhileManyReadersHaveStalled_ArrivesWhole()
    {
        // Each list needs several chunks, and all of them together exceed what may be on its way.
        AddWorkersWithLongNames(1_000);

        using var stalledClient = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var stalled = await Task.WhenAll(Enumerable.Range(0, 70).Select(_ => StartListAsync(stalledClient)));

        (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().HaveCount(1_000);
        var lateBody = await stalled[0].Content.ReadAsByteArrayAsync();
        ListWorkersResponse.Parser.ParseFrom(lateBody.AsSpan(5)).Workers.Should().HaveCount(1_000);
        stalled[0].TrailingHeaders.GetValues("grpc-status").Should().Equal("0");
    }

    [Fact]
    public async Task DebugState_NamesTheHeaviestCaller()
    {
        AddWorkersWithLongNames(500);
        await Client.ListWorkersAsync(new ListWorkersRequest());
        using var http = new HttpClient { BaseAddress = Server.Http };

        (await http.GetStringAsync("/debug/state")).Should().Contain("127.0.0.1 calls ListWorkers");
    }

    private void AddWorkersWithLongNames(ulong count)
    {
        var label = new string('w', 59);
        for (var id = 1UL; id <= count; id++)
        {
            Replication.Apply(BusyFleet.CreateRegistration(id) with { GrpcAddress = $"{label}.{label}.w{id}:1" });
        }
    }

    private void AddCollectionsWithLongNames(int count)
    {
        Replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 1)]));
        for (var i = 0; i < count; i++)
        {
            var name = $"{Replication.Current.Collections.Count}".PadLeft(200, 'c');
            Replication.Apply(new CreateCollection(name, 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
        }
    }

    // The number of turns depends on the machine. The first caller that gets none gives up, but still counts as queued.
    private async Task<List<TurnScheduler.GrantedTurn>> TakeAllTurnsAsync()
    {
        var turns = new List<TurnScheduler.GrantedTurn>();
        using var cancellation = new CancellationTokenSource();
        while (true)
        {
            var next = LargeReads.Turns.WaitAsync("test", TestConnections.Create(), cancellation.Token).AsTask();
            if (LargeReads.Turns.WaitingCount > 0)
            {
                await cancellation.CancelAsync();
                return turns;
            }

            turns.Add(await next);
        }
    }

    private Task<HttpResponseMessage> StartListAsync(HttpClient client)
    {
        var uri = new Uri(Server.Grpc, $"/{PlacementService.Descriptor.FullName}/ListWorkers");
        var request = new HttpRequestMessage(HttpMethod.Post, uri)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(new byte[5]) { Headers = { { "content-type", "application/grpc" } } },
        };
        return client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    private Task<GetCollectionStatusResponse> GetRoutesAsync(string name) => Client.GetCollectionStatusAsync(
        new GetCollectionStatusRequest { Name = name }, new Metadata { { "vectron-consistency", "local" } })
        .ResponseAsync;

    private Task CallAsync(string call) => call switch
    {
        "ListWorkers" => Client.ListWorkersAsync(new()).ResponseAsync,
        "ListCollections" => Client.ListCollectionsAsync(new()).ResponseAsync,
        "ListRerankers" => Client.ListRerankersAsync(new()).ResponseAsync,
        "GetClusterStatus" =>
            new ClusterService.ClusterServiceClient(Server.Channel).GetClusterStatusAsync(new()).ResponseAsync,
        "DescribeWorkers" =>
            new WorkerService.WorkerServiceClient(Server.Channel).DescribeWorkersAsync(new()).ResponseAsync,
        "Watch" => ReadFirstMessageAsync(
            new WatchService.WatchServiceClient(Server.Channel).Watch(new() { Kind = WatchKind.Routes })),
        "TakeBackup" => ReadFirstMessageAsync(new BackupService.BackupServiceClient(Server.Channel).TakeBackup(new())),
        _ => GetHeadersAsync(call),
    };

    private static async Task ReadFirstMessageAsync<T>(AsyncServerStreamingCall<T> stream)
    {
        using (stream)
        {
            (await stream.ResponseStream.MoveNext(CancellationToken.None)).Should().BeTrue();
        }
    }

    private async Task GetHeadersAsync(string path)
    {
        using var http = new HttpClient { BaseAddress = Server.Http };
        using var response = await http.GetAsync(path, HttpCompletionOption.ResponseHeadersRead);
        response.StatusCode.Should().Be(HttpStatusCode.OK);
    }
}
