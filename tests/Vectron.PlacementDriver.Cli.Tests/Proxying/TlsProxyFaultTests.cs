using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Proxying;

/// <summary>The real HAProxy adds TLS, and meets faults that its health checks do not show.</summary>
[Trait("Category", "Long")]
public sealed class TlsProxyFaultTests : IAsyncLifetime, IDisposable
{
    private const string Worker = nameof(ProxyClient.Worker);
    private const string Gateway = nameof(ProxyClient.Gateway);
    private const string Failed = "failed";

    private readonly TestAuthority authority = TestAuthority.Create();
    private readonly FakeDnsServer dns = new();
    private readonly HttpClient client = new() { Timeout = Eventually.Limit };
    private readonly string address = $"127.0.0.1:{FreePorts.Take()}";
    private readonly FakeTlsNode first;
    private readonly FakeTlsNode second;

    public TlsProxyFaultTests() => (first, second) = (new(1, Issue("pd.test")), new(2, Issue("pd.test")));

    public Task InitializeAsync() => Task.WhenAll(first.StartAsync(), second.StartAsync());

    public async Task DisposeAsync()
    {
        await first.DisposeAsync();
        await second.DisposeAsync();
        await authority.DisposeAsync();
    }

    public void Dispose()
    {
        client.Dispose();
        dns.Dispose();
    }

    [SkippableTheory]
    [InlineData(Worker)]
    [InlineData(Gateway)]
    public async Task FirstNode_WithAWrongName_IsPassedOver_WithoutAHandshakeForEachCall(string kind)
    {
        // The client's requests name this host, which must not replace the expected name.
        first.Certificate = Issue("localhost");
        await using var proxy = await StartProxyAsync(kind);

        (await CallRepeatedlyAsync(20)).Should().AllBe("node 2");

        first.ConnectionCount.Should().Be(1);
    }

    [SkippableTheory]
    [InlineData(Worker)]
    [InlineData(Gateway)]
    public async Task KilledNode_IsPassedOver_BeforeItsChecksFail(string kind)
    {
        first.Target = first.Target with { HttpPort = second.Target.HttpPort };
        await using var proxy = await StartProxyAsync(kind);
        (await CallAsync()).Should().Be("node 1");

        await first.KillAsync();

        // This call may still be sent on the closed connection.
        await CallAsync();
        (await CallRepeatedlyAsync(5)).Should().AllBe("node 2");
    }

    [SkippableTheory]
    [InlineData(Worker, "pd.test", "127.0.0.1", false)]
    [InlineData(Gateway, "127.0.0.1", "127.0.0.1", false)]
    [InlineData(Gateway, "pd.test", "127.0.0.1", false)]
    [InlineData(Gateway, "pd.test", "::1", true)]
    [InlineData(Gateway, "pd.test", "::1", false)] // The name did not resolve when the file was written.
    public async Task LostConnection_IsReplaced(string kind, string host, string ip, bool hasOnlyIPv6)
    {
        dns.Answer = IPAddress.Parse(ip);
        var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        Skip.IfNot(listeners.Contains(new IPEndPoint(dns.Answer, first.Target.GrpcPort)), "needs IPv6");
        first.Target = first.Target with { Host = host, HasOnlyIPv6 = hasOnlyIPv6 };
        await using var proxy = await StartProxyAsync(kind);
        (await CallAsync()).Should().Be("node 1");

        first.LoseConnection();

        // This call may fail, but must end.
        await CallAsync();
        (await CallAsync()).Should().Be("node 1");
        first.ConnectionCount.Should().BeGreaterThan(1);
    }

    [SkippableFact]
    public async Task LostConnection_OnWhichTheGatewaySendsNothing_IsClosed()
    {
        await using var proxy = await StartProxyAsync(Gateway);
        (await CallAsync()).Should().Be("node 1");

        first.LoseConnection();

        await Eventually.ResultAsync(proxy.ReadServersAsync, servers => servers.All(row => row.Connections == 0));
    }

    [SkippableTheory]
    [InlineData("pd.test", false)]
    [InlineData("pd.tset", true)]
    public async Task Gateway_WithoutAReadyNode_FindsTheOneThatCanServeStaleRoutes(string name, bool hasStaleRoutes)
    {
        (first.Certificate, first.HasStaleRoutes) = (Issue(name), hasStaleRoutes);
        await using var proxy = await StartProxyAsync(Gateway);
        await LoseMajorityAsync(proxy, staleNodeCount: hasStaleRoutes ? 2 : 1);

        (await CallAsync()).Should().Be("node 2");
    }

    [SkippableFact]
    public async Task Gateway_LeavesStaleRoutes_WhenANodeIsReadyAgain()
    {
        await using var proxy = await StartProxyAsync(Gateway);
        await LoseMajorityAsync(proxy, staleNodeCount: 2);
        (await CallAsync()).Should().Be("node 1");

        second.IsReady = true;

        await Eventually.ResultAsync(CallAsync, answer => answer == "node 2");
    }

    [SkippableTheory]
    [InlineData(Worker, "name", "different from the configured one")]
    [InlineData(Gateway, "name", "different from the configured one")]
    [InlineData(Worker, "authority", "certificate verify failed")]
    [InlineData(Gateway, "date", "certificate verify failed")]
    public async Task RefusedCertificates_AreLogged_WithoutAFlood(string kind, string fault, string reason)
    {
        await using var otherAuthority = TestAuthority.Create();
        first.Certificate = second.Certificate = fault switch
        {
            "name" => Issue("localhost"),
            "authority" => otherAuthority.IssueCertificate(uri: null, host: "pd.test"),
            _ => authority.IssueCertificate(uri: null, DateTimeOffset.UtcNow.AddDays(-1), host: "pd.test"),
        };
        await using var proxy = await StartProxyAsync(kind);

        (await CallRepeatedlyAsync(10)).Should().AllBe(Failed);

        await proxy.SoftStopAsync();
        Regex.Count(proxy.Output, reason).Should().BeInRange(1, 6, proxy.Output);
    }

    [SkippableFact]
    public async Task Connection_ThatSucceedsOnTheSecondNode_IsNotLogged()
    {
        first.Certificate = Issue("pd.tset");
        await using var proxy = await StartProxyAsync(Worker);
        (await CallAsync()).Should().Be("node 2");

        client.Dispose();
        await proxy.SoftStopAsync();

        proxy.Output.Should().NotContain("connection to");
    }

    [SkippableTheory]
    [InlineData(Worker)]
    [InlineData(Gateway)]
    public async Task ClientsThatOnlyHangUp_AreNotLogged_AndHideNoFailure(string kind)
    {
        first.Certificate = second.Certificate = Issue("pd.tset");
        await using var proxy = await StartProxyAsync(kind);
        for (var i = 0; i < 10; i++)
        {
            using var probe = new TcpClient();
            await probe.ConnectAsync(IPEndPoint.Parse(address));
        }

        (await CallAsync()).Should().Be(Failed);

        await proxy.SoftStopAsync();
        proxy.Output.Split('\n').Where(line => line.Contains("connection to", StringComparison.Ordinal))
            .Should().NotBeEmpty().And.AllSatisfy(line => line.Should().Contain("different from the configured one"));
    }

    [SkippableTheory]
    [InlineData(Worker)]
    [InlineData(Gateway)]
    public async Task Proxy_AfterAReloadThatCannotBind_GoesOnServing(string kind)
    {
        await using var proxy = await StartProxyAsync(kind);
        using var otherProgram = new TcpListener(IPAddress.Loopback, 0);
        otherProgram.Start();

        await proxy.FailToReloadAsync($"{otherProgram.LocalEndpoint}");

        await Eventually.ResultAsync(CallAsync, answer => answer == "node 1");
    }

    private X509Certificate2 Issue(string host) => authority.IssueCertificate(uri: null, host: host);

    private async Task LoseMajorityAsync(HaproxyProcess proxy, int staleNodeCount)
    {
        first.IsReady = second.IsReady = false;
        await Eventually.ResultAsync(
            proxy.ReadServersAsync, servers => servers.Count(server => server.Status != "DOWN") == staleNodeCount);
    }

    private async Task<HaproxyProcess> StartProxyAsync(string kind)
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "needs Linux, because it uses other loopback addresses and tcp-ut");
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        var (certificate, _) = authority.IssueCertificateFiles("proxy", uri: null);
        var files = new ProxyTlsFiles(
            authority.WriteFile("proxy.crt", await File.ReadAllTextAsync(certificate)), authority.CertificatePath);
        var options = new ProxyOptions(address) { Client = Enum.Parse<ProxyClient>(kind), TlsFiles = files };
        var config = HaproxyConfig.Write([first.Target, second.Target], options)
            .Replace("parse-resolv-conf", $"nameserver test {dns.Address}", StringComparison.Ordinal);
        var proxy = new HaproxyProcess(AllowDelays(config), address);
        try
        {
            await proxy.WaitUntilUpAsync("pd1", "pd2");
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    // However slow the machine is, no check times out, no idle connection is closed, and the log's limit lasts.
    private static string AllowDelays(string config) =>
        Regex.Replace(config, @"(timeout connect|timeout check) \w+", "$1 1m")
            .Replace("defaults\n", "defaults\n    timeout check 1m\n", StringComparison.Ordinal)
            .Replace("init-addr", "pool-purge-delay 1h init-addr", StringComparison.Ordinal)
            .Replace("rate(30s)", "rate(1h)", StringComparison.Ordinal);

    private async Task<List<string>> CallRepeatedlyAsync(int count)
    {
        var answers = new List<string>();
        while (answers.Count < count)
        {
            answers.Add(await CallAsync());
        }

        return answers;
    }

    private async Task<string> CallAsync()
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{address}/call")
            {
                Version = HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Headers = { Host = "localhost" },
                Content = new StringContent("request"),
            };
            using var response = await client.SendAsync(request);
            return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : Failed;
        }
        catch (HttpRequestException)
        {
            return Failed;
        }
    }
}
