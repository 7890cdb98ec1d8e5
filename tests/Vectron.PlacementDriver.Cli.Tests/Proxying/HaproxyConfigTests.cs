using System.Net;
using System.Net.Sockets;
using System.Text;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Commands.Cluster;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Proxying;

public sealed class HaproxyConfigTests
{
    [Fact]
    public void ConfigOfTheComposeFile_IsWhatTheCommandWrites() =>
        File.ReadAllText(Path.Combine(Repository.Root, "src", "Vectron.PlacementDriver.Server", "Packaging", "haproxy.cfg")).Should().Be(
            HaproxyConfig.Write(
                HaproxyConfigCommand.GetTargets(CreateStatus("pd1:6001", "pd2:6001", "pd3:6001"), [8001]),
                new("0.0.0.0:6001")));

    [Fact]
    public void Config_WithAUser_GivesUpRoot() =>
        HaproxyConfig.Write([new ProxyTarget(1, "pd1", 6001, 8001)], new("127.0.0.1:6000") { User = "haproxy" })
            .Should().Contain("global\n    user haproxy\n    group haproxy\n");

    [Fact]
    public void Targets_AreThePresentMembers_EachWithItsPort()
    {
        var status = CreateStatus("[::1]:6001", "localhost:6002", "gone:6003", "localhost:6004");
        status.Nodes[2].Member = false;

        HaproxyConfigCommand.GetTargets(status, [81, 82, 84]).Should().Equal(
            new ProxyTarget(1, "::1", 6001, 81), new ProxyTarget(2, "localhost", 6002, 82), new ProxyTarget(4, "localhost", 6004, 84));
    }

    [Theory]
    [InlineData("a:1,b:1,c:1", new[] { 81, 82 }, typeof(UsageException), "*2 ports for 3 members*")]
    [InlineData("a:1,b:1,A:2", new[] { 81 }, typeof(UsageException), "nodes 1 and 3 both run on a*")]
    [InlineData("a:1,,c:1", new[] { 81 }, typeof(RefusedException), "node 2 has not announced*")]
    [InlineData("a:1,b\nbind c:1", new[] { 81 }, typeof(RefusedException), "node 2 has not announced*")]
    [InlineData(null, new[] { 81 }, typeof(RefusedException), "*does not know the members*")]
    public void Targets_ThatWouldMakeAWrongConfig_AreRefused(string? addresses, int[] httpPorts, Type error, string message) =>
        FluentActions.Invoking(() => HaproxyConfigCommand.GetTargets(CreateStatus(addresses?.Split(',') ?? []), httpPorts))
            .Should().Throw<Exception>().WithMessage(message).Which.Should().BeOfType(error);

    [Theory]
    [InlineData("--http-port", "0")]
    [InlineData("--http-port", "8001,,8003")]
    [InlineData("--http-port", "65536")]
    [InlineData("--listen", "6000")]
    [InlineData("--listen", "a b:6000")]
    [InlineData("--user", "a b")]
    [InlineData("--user", "99")]
    public async Task Option_WithAWrongValue_IsNamed(string option, string value)
    {
        var run = await InProcessCli.RunAsync("haproxy-config", option, value, "--address", $"127.0.0.1:{FreePorts.Take()}");

        (run.ExitCode, run.Output).Should().Be(((int)ExitCode.WrongUsage, ""));
        run.Errors.Should().Contain($"{option} is '{value}'");
    }

    [Fact]
    public async Task Check_OfAClosedHealthPort_Warns() =>
        (await ProxyTargetCheck.RunAsync(new ProxyTarget(2, "127.0.0.1", 1, FreePorts.Take()), CancellationToken.None))
            .Warnings.Should().ContainSingle().Which.Should().ContainAll("node 2", "--http-port", "-http-addr");

    [Theory]
    [InlineData(ProxyClient.Worker, "5s")]
    [InlineData(ProxyClient.Gateway, "1s")]
    [InlineData(ProxyClient.Any, "1s")]
    internal void Names_AreResolvedLessOften_ByTheProxiesOfWorkers(ProxyClient client, string interval) =>
        HaproxyConfig.Write([new ProxyTarget(1, "pd1", 6001, 8001)], new("127.0.0.1:6000") { Client = client })
            .Should().Contain($"timeout resolve {interval}");

    [Fact]
    public void NameThatDnsLacks_IsAlsoListedWithoutTheResolver()
    {
        var config = HaproxyConfig.Write(
            [new ProxyTarget(1, "pd1", 6001, 8001) { IsUnknownToDns = true }], new("127.0.0.1:6000"));

        config.Should().ContainAll("server pd1 pd1:6001 resolvers dns", "server pd1-fixed pd1:6001 check", "server pd1-fixed-stale pd1:6001 backup track running/pd1-fixed");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Haproxy_StartsWithoutTheName_FollowsItsAddress_AndKeepsItWhileDnsFails()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        using var dns = new FakeDnsServer();
        var (nodePort, listenPort) = (FreePorts.Take(), FreePorts.Take());
        using var oldNode = StartNode("127.0.0.2", nodePort);
        using var newNode = StartNode("127.0.0.3", nodePort);
        var config = HaproxyConfig.Write(
            [new(1, "pd1.test", nodePort, nodePort), new(2, "::1", FreePorts.Take(), FreePorts.Take())],
            new($"127.0.0.1:{listenPort}"));
        await using var proxy = new HaproxyProcess(config.Replace("parse-resolv-conf", $"nameserver test {dns.Address}", StringComparison.Ordinal), $"127.0.0.1:{listenPort}");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.ResultAsync(proxy.ReadServersAsync, servers => servers[0].Status.StartsWith("MAINT", StringComparison.Ordinal));

        dns.Answer = IPAddress.Parse("127.0.0.2");
        await Eventually.ResultAsync(AskAsync, node => node == "127.0.0.2");
        dns.Answer = IPAddress.Parse("127.0.0.3");
        await Eventually.ResultAsync(AskAsync, node => node == "127.0.0.3");

        dns.Answer = null;
        var queryCount = dns.QueryCount;
        await Eventually.TrueAsync(() => Task.FromResult(dns.QueryCount >= queryCount + 6), () => "HAProxy should keep asking");
        (await AskAsync()).Should().Be("127.0.0.3");

        Task<string> AskAsync() => http.GetStringAsync(new Uri($"http://{proxy.Address}/"));
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Haproxy_AfterAReload_ClosesTheConnectionsOfTheOldProcess()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        var (nodePort, address) = (FreePorts.Take(), $"127.0.0.1:{FreePorts.Take()}");
        using var node = StartNode("127.0.0.1", nodePort);
        var config = HaproxyConfig.Write([new(1, "127.0.0.1", nodePort, nodePort)], new(address));
        await using var proxy = new HaproxyProcess(config, address);
        await proxy.WaitUntilUpAsync("pd1");
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(address));
        await Eventually.ResultAsync(proxy.ReadServersAsync, servers => servers.Any(server => server.Connections > 0));

        await proxy.SoftStopAsync();

        proxy.Output.Should().Contain("hard-stop");
    }

    [SkippableTheory]
    [InlineData(ProxyClient.Any, "/readyz? /healthz?")]
    [InlineData(ProxyClient.Gateway, "/readyz? /healthz?stale-routes&")]
    [InlineData(ProxyClient.Worker, "/readyz?")]
    [Trait("Category", "Long")]
    internal async Task Haproxy_NamesTheNodeInEachCheck(ProxyClient client, string uriStarts)
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        var (httpPort, address) = (FreePorts.Take(), $"127.0.0.1:{FreePorts.Take()}");
        using var nodes = new TcpListener(IPAddress.Loopback, httpPort);
        nodes.Start();
        ProxyTarget[] targets =
            [new(1, "localhost", 6001, httpPort) { IsUnknownToDns = true }, new(11, "127.0.0.1", 6011, httpPort)];
        var config = HaproxyConfig.Write(targets, new(address) { Client = client })
            .Replace(" localhost:", " 127.0.0.1:", StringComparison.Ordinal);
        await using var proxy = new HaproxyProcess(config, address);
        var expected = uriStarts.Split(' ')
            .SelectMany(start => new[] { $"{start}node=localhost:6001", $"{start}node=127.0.0.1:6011" })
            .Select(uri => $"GET {uri} HTTP/1.0")
            .ToHashSet();

        using var timeout = new CancellationTokenSource(Eventually.Limit);
        for (var seen = new HashSet<string>(); !seen.SetEquals(expected);)
        {
            using var check = await nodes.AcceptTcpClientAsync(timeout.Token);
            using var reader = new StreamReader(check.GetStream());
            if (await reader.ReadLineAsync(timeout.Token) is { } request)
            {
                expected.Should().Contain(request);
                seen.Add(request);
            }
        }
    }

    private static GetClusterStatusResponse CreateStatus(params string[] addresses) =>
        new() { Nodes = { addresses.Select((address, i) => new NodeStatus { NodeId = (ulong)i + 1, GrpcAddress = address, Member = true }) } };

    // Answers every HTTP request with its IP address, so it passes the checks too.
    private static TcpListener StartNode(string ip, int port)
    {
        var listener = new TcpListener(IPAddress.Parse(ip), port);
        listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = AnswerAsync(await listener.AcceptSocketAsync());
            }
        });
        return listener;

        async Task AnswerAsync(Socket connection)
        {
            using (connection)
            {
                _ = await connection.ReceiveAsync(new byte[4096]);
                await connection.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {ip.Length}\r\n\r\n{ip}"));
            }
        }
    }
}
