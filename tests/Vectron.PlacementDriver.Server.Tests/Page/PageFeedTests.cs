using System.IO.Compression;
using System.Net;
using System.Text.Json;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Page;

public sealed class PageFeedTests : ServiceFixture, IDisposable
{
    private static readonly string[] ChangeListNames = ["workers", "shards", "collections", "collectionsGone"];

    private readonly HttpClient http = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    public void Dispose() => http.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Feed_SendsTheFullStateAndThenOnlyChanges(bool useCompression)
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        using var reader = await OpenFeedAsync(useCompression);

        var fullState = await ReadNextMessageAsync(reader);
        fullState.GetProperty("whole").GetBoolean().Should().BeTrue();
        fullState.GetProperty("revision").GetInt64().Should().Be(Replication.Current.Revision);
        fullState.GetProperty("node").GetProperty("role").GetString().Should().Be("leader");
        fullState.GetProperty("members").GetArrayLength().Should().Be(1);
        fullState.GetProperty("workers").GetArrayLength().Should().Be(3);
        fullState.GetProperty("shards").GetArrayLength().Should().Be(16);

        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "2" });
        var change = await ReadNextMessageAsync(reader);

        change.TryGetProperty("whole", out _).Should().BeFalse();
        change.GetProperty("workers").EnumerateArray().Select(worker => worker.GetProperty("id").GetInt32()).Should().Equal(2);
        change.GetProperty("collections").GetArrayLength().Should().Be(0);
    }

    [Fact]
    public async Task Feed_WhenOnlyAWorkerChanges_SendsTheNewHealthOfItsShards()
    {
        await AddWorkersAsync(4);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        using var reader = await OpenFeedAsync(useCompression: false);
        await ReadNextMessageAsync(reader);
        var before = Replication.Current;

        foreach (var (isHealthy, status) in new[] { (false, "reduced"), (true, "full") })
        {
            Replication.Restore(before with { Workers = before.Workers.SetItem(2, before.Workers[2] with { Healthy = isHealthy }) });

            (await ReadNextMessageAsync(reader)).GetProperty("shards").EnumerateArray()
                .Select(shard => (shard.GetProperty("id").GetUInt64(), shard.GetProperty("h").GetString()))
                .Should().BeEquivalentTo(before.Workers[2].Shards.Select(id => (id, status)));
        }
    }

    [Fact]
    public async Task Feed_WhileNothingIsWritten_ReportsARunningClock()
    {
        await AddWorkersAsync(1);
        Time.Advance(TimeSpan.FromSeconds(20));
        using var reader = await OpenFeedAsync(useCompression: false);

        var state = await ReadNextMessageAsync(reader);

        var heardUnixMs = state.GetProperty("workers")[0].GetProperty("beat").GetInt64();
        state.GetProperty("clock").GetInt64().Should().BeGreaterThanOrEqualTo(heardUnixMs + 20_000);
    }

    [Fact]
    public async Task Feed_WhenACollectionIsDeleted_ReportsItAsGone()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        using var reader = await OpenFeedAsync(useCompression: false);
        await ReadNextMessageAsync(reader);

        await Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" });
        var change = await ReadNextMessageAsync(reader);

        change.GetProperty("collectionsGone").EnumerateArray().Select(name => name.GetString()).Should().Equal("docs");
        change.GetProperty("shards").EnumerateArray().Should().OnlyContain(shard => shard.GetProperty("gone").GetBoolean());
    }

    [Fact]
    public async Task Feed_WhenTheNodeStops_Ends()
    {
        await AddWorkersAsync(1);
        await Eventually.TrueAsync(() => Replication.Current.Peers.Count > 0);
        using var reader = await OpenFeedAsync(useCompression: false);
        await ReadNextMessageAsync(reader);

        var stopTask = Server.StopAsync();

        // One more change may begin. The stop may cut it off, so that no stalled browser holds the node up.
        // EventSource drops such a part.
        (await reader.ReadToEndAsync()).Should().MatchRegex(@"\A(data: |\z)");
        await stopTask;
    }

    [Theory]
    [InlineData("/", "ui/")]
    [InlineData("/ui", "ui/")]
    public async Task Page_WithoutATrailingSlash_Redirects(string path, string location)
    {
        using var response = await http.GetAsync(new Uri(Server.Http, path));

        response.StatusCode.Should().Be(HttpStatusCode.Redirect);
        response.Headers.Location!.ToString().Should().Be(location);
        new Uri(new Uri($"http://proxy.test/pd{path}"), response.Headers.Location).AbsolutePath.Should().Be("/pd/ui/", "a proxy's prefix must stay");
    }

    [Fact]
    public async Task Feed_TellsProxiesNotToBufferIt()
    {
        using var response = await http.GetAsync(new Uri(Server.Http, "/ui/api/feed"), HttpCompletionOption.ResponseHeadersRead);

        response.Headers.GetValues("X-Accel-Buffering").Should().Equal("no");
        response.Headers.CacheControl!.NoTransform.Should().BeTrue();
    }

    [Fact]
    public async Task Page_EveryFile_IsServedWithAContentSecurityPolicyAndAnETag()
    {
        var names = new PageAssets().Names;
        names.Should().Contain(["index.html", "app.js", "vendor.js", "vendor.licenses.txt"]);
        foreach (var name in names)
        {
            using var response = await http.GetAsync(new Uri(Server.Http, $"/ui/{name}"));

            response.IsSuccessStatusCode.Should().BeTrue(name);
            response.Headers.GetValues("Content-Security-Policy").Single().Should().Contain("default-src 'none'");
            using var conditionalRequest = new HttpRequestMessage(HttpMethod.Get, new Uri(Server.Http, $"/ui/{name}"));
            conditionalRequest.Headers.IfNoneMatch.Add(response.Headers.ETag!);
            using var conditionalResponse = await http.SendAsync(conditionalRequest);
            conditionalResponse.StatusCode.Should().Be(HttpStatusCode.NotModified, name);
        }
    }

    [Theory]
    [InlineData("/ui/nothing.js", 404)]
    [InlineData("/ui/../appsettings.json", 404)]
    [InlineData("/ui/api/shards/99", 404)]
    [InlineData("/ui/api/shards/x", 400)]
    [InlineData("/ui/api/shards/-1", 400)]
    [InlineData("/ui/api/progress/1", 404)]
    [InlineData("/ui/api/activity?subject=nothing", 400)]
    [InlineData("/ui/api/activity?since=-1", 400)]
    [InlineData("/ui/api/activity?from=1-x", 400)]
    [InlineData("/ui/api/activity?find=%00", 400)]
    public async Task Page_UnknownOrInvalidPath_ReturnsAClientError(string path, int status)
    {
        using var response = await http.GetAsync(new Uri(Server.Http, path));

        ((int)response.StatusCode).Should().Be(status);
    }

    private async Task<StreamReader> OpenFeedAsync(bool useCompression)
    {
        // Use a long heartbeat timeout, so that the workers stay healthy. On a busy machine, an hour of fake time can
        // pass in one test. That is because the test advances the fake clock even while the feed is polling, and the
        // feed then sleeps twenty times as long as the poll took.
        var lenientSettings = Replication.Current.Settings with { UnhealthyAfterMs = (long)TimeSpan.FromDays(30).TotalMilliseconds };
        Replication.Restore(Replication.Current with { Settings = lenientSettings });
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(Server.Http, "/ui/api/feed"));
        if (useCompression)
        {
            request.Headers.AcceptEncoding.ParseAdd("gzip");
        }

        var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        response.Content.Headers.ContentType!.MediaType.Should().Be("text/event-stream");
        var stream = await response.Content.ReadAsStreamAsync();
        return new StreamReader(useCompression ? new GZipStream(stream, CompressionMode.Decompress) : stream);
    }

    // The feed sleeps on the fake clock between polls, so this advances the clock until a message with changes arrives.
    private async Task<JsonElement> ReadNextMessageAsync(StreamReader reader)
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        while (true)
        {
            timeout.IsCancellationRequested.Should().BeFalse("the feed should send a change");
            var readLineTask = reader.ReadLineAsync();
            await Eventually.TrueAsync(() =>
            {
                if (!readLineTask.IsCompleted)
                {
                    Time.Advance(TimeSpan.FromSeconds(1));
                }

                return readLineTask.IsCompleted;
            });
            var data = await readLineTask;
            (await reader.ReadLineAsync()).Should().BeEmpty();
            data.Should().StartWith("data: ");
            using var document = JsonDocument.Parse(data![6..]);
            var message = document.RootElement;
            if (ChangeListNames.Any(name => message.TryGetProperty(name, out var list) && list.GetArrayLength() > 0))
            {
                return message.Clone();
            }
        }
    }
}
