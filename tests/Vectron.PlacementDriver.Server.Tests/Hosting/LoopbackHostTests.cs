using System.Net;
using Vectron.PlacementDriver.Server.Tests.Rpc;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>
/// Tests the protection against DNS rebinding. A web page whose host name resolves to this machine must not be able to
/// read the node's HTTP endpoints through the browser.
/// </summary>
public sealed class LoopbackHostTests : ServiceFixture
{
    [Theory]
    [InlineData("localhost:8001", HttpStatusCode.OK)]
    [InlineData("LocalHost", HttpStatusCode.OK)]
    [InlineData("127.0.0.1:8001", HttpStatusCode.OK)]
    [InlineData("[::1]:8001", HttpStatusCode.OK)]
    [InlineData("10.1.2.3", HttpStatusCode.OK)]
    [InlineData("pages.example:8001", HttpStatusCode.MisdirectedRequest)]
    [InlineData("localhost.pages.example", HttpStatusCode.MisdirectedRequest)]
    [InlineData("127.0.0.1.pages.example", HttpStatusCode.MisdirectedRequest)]
    public async Task Request_OnLoopbackWithoutTls_RequiresLocalhostOrAnIpAddressInTheHostHeader(string host, HttpStatusCode expected)
    {
        using var client = new HttpClient();
        foreach (var path in new[] { "/debug/state", "/ui/api/progress", "/metrics", "/" })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(Server.Http, path)) { Headers = { Host = host } };
            using var response = await client.SendAsync(request);

            response.StatusCode.Should().Be(expected, path);
        }
    }
}
