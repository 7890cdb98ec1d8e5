using System.Net;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Http;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>A web page whose host name resolves to a node must not read its HTTP endpoints through a browser.</summary>
public sealed class DnsRebindingGuardTests : IAsyncLifetime
{
    private RunningServer server = null!;

    public async Task InitializeAsync() => server = await RunningServer.StartAsync(
        new InMemoryReplicationHost(TimeProvider.System),
        TimeProvider.System,
        mapPeerEndpoints: null,
        options => options with
        {
            RaftAdvertised = new HostPort("raft-1.test", 7001),
            HttpHosts = TestSettingsReader.Read("-http-hosts Page.test,xn--bcher-kva.test").Options.HttpHosts,
        });

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Theory]
    [InlineData(HttpStatusCode.OK, "localhost:8001 LocalHost. pd1:8001 127.0.0.1:8001 [::1]:8001 [::ffff:10.1.2.3]")]
    [InlineData(HttpStatusCode.OK, "node-1.test:8001 NODE-1.test. raft-1.test page.test:443 xn--bcher-kva.test")]
    [InlineData(HttpStatusCode.MisdirectedRequest, "pages.example:8001 pages.example. localhost.pages.example")]
    [InlineData(HttpStatusCode.MisdirectedRequest, "127.0.0.1.pages.example node-1.test.example a.page.test")]
    public async Task Request_WithoutTls_NeedsAHostThatNoForeignSiteCanHave(HttpStatusCode expected, string hosts)
    {
        foreach (var host in hosts.Split(' '))
        {
            foreach (var path in new[] { "/debug/state", "/ui/api/progress", "/metrics", "/" })
            {
                (await GetAsync(host, path)).Should().Be(expected, $"{host} asks for {path}");
            }
        }
    }

    [Theory]
    [InlineData("pd1.admin.test:8001", HttpStatusCode.OK)]
    [InlineData("pd2.admin.test:8001", HttpStatusCode.MisdirectedRequest)]
    public async Task Request_UnderTheNameOfTheListener_IsAnswered(string host, HttpStatusCode expected)
    {
        var options = TestSettingsReader.Read().Options with { HttpListen = new HostPort("pd1.admin.test", 8001) };
        var context = new DefaultHttpContext { Request = { Path = "/metrics", Headers = { Host = host } } };

        await new DnsRebindingGuard(options).InvokeAsync(context, _ => Task.CompletedTask);

        context.Response.StatusCode.Should().Be((int)expected);
    }

    [Theory]
    [InlineData("/healthz")]
    [InlineData("/ReadyZ/")]
    public async Task HealthCheck_IsAnsweredUnderAnyName(string path) =>
        await Eventually.ResultAsync(() => GetAsync("pages.example", path), status => status == HttpStatusCode.OK);

    [Fact]
    public async Task GrpcCall_IsAnsweredUnderAnyName()
    {
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (_, token) => Dialer.DialAsync([IPAddress.Loopback], server.Grpc.Port, token),
            UseProxy = false,
        };
        using var channel = GrpcChannel.ForAddress(
            "http://pages.example", new() { HttpHandler = handler, DisposeHttpClient = true });

        var response = await new PlacementService.PlacementServiceClient(channel).ListCollectionsAsync(new());

        response.Collections.Should().BeEmpty();
    }

    [Theory]
    [InlineData("page.test:8001")]
    [InlineData("*.test")]
    [InlineData("http://page.test")]
    public void Setting_ThatNamesNoHost_IsRefused(string value) =>
        TestSettingsReader.Read($"-http-hosts a.test,{value}").Errors
            .Should().ContainAll("-http-hosts", "must be host names");

    private async Task<HttpStatusCode> GetAsync(string host, string path)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{server.Http.Port}{path}");
        request.Headers.Host = host;
        using var response = await client.SendAsync(request);
        return response.StatusCode;
    }
}
