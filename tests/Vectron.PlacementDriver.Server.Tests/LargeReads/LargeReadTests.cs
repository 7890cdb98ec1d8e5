using System.Net;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.LargeReads;
using Vectron.PlacementDriver.Server.Tests.Rpc;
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
    public async Task LargeRead_WaitsForItsTurn_WhileHeartbeatsAndRoutesAreServed(string call)
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "small", Dimension = 4 });
        Replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 300)]));
        Replication.Apply(new CreateCollection("large", 4, Distance.Dot));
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

    [Fact]
    public async Task ListWorkers_ThatHasWaited_ShowsTheNewestState()
    {
        LargeReads.Turns.AddSendingBytes(TurnScheduler.MaxSendingBytes);
        using var call = Client.ListWorkersAsync(new ListWorkersRequest());
        await Eventually.TrueAsync(() => LargeReads.Turns.WaitingCount == 1);
        await AddWorkersAsync(2);

        LargeReads.Turns.AddSendingBytes(-TurnScheduler.MaxSendingBytes);

        (await call).Workers.Should().HaveCount(2);
        call.GetTrailers().GetValue("vectron-applied-index").Should().Be($"{Replication.Current.AppliedIndex}");
    }

    [Fact]
    public async Task ListWorkers_WhileManyReadersHaveStalled_ArrivesWhole()
    {
        // Each list needs several chunks, and all of them together exceed what may be on its way.
        var label = new string('w', 59);
        for (var id = 1UL; id <= 1_000; id++)
        {
            Replication.Apply(BusyFleet.CreateRegistration(id) with { GrpcAddress = $"{label}.{label}.w{id}:1" });
        }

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
        await Client.ListWorkersAsync(new ListWorkersRequest());
        using var http = new HttpClient { BaseAddress = Server.Http };

        (await http.GetStringAsync("/debug/state")).Should().Contain("127.0.0.1 calls ListWorkers");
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
