using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Proxying;

/// <summary>Tests <c>--for</c>, and the options with which a proxy adds TLS.</summary>
public sealed class ProxyOptionsTests
{
    private const string AddTls = "--proxy-cert /tls/w1.pem --proxy-ca /tls/ca.pem";

    private static readonly int ClosedPort = FreePorts.Take();

    private static readonly ProxyTarget[] Targets =
    [
        new(1, "10.0.0.1", 6001, 8001),
        new(2, "::1", 6001, 8001),
        new(3, "localhost", 6001, 8001) { IsUnknownToDns = true },
    ];

    [Theory]
    [InlineData("--for reranker", "must be worker or gateway")]
    [InlineData("--for worker --proxy-cert /a.pem", "go together")]
    [InlineData("--for worker --proxy-ca /ca.pem", "go together")]
    [InlineData(AddTls, "needs --for")]
    [InlineData("--for worker --proxy-ca /ca.pem --proxy-cert ", "after --proxy-cert is empty")]
    public async Task Options_ThatDoNotFit_AreRefusedBeforeAnyCall(string arguments, string message)
    {
        var run = await InProcessCli.RunAsync(
            ["haproxy-config", "--address", $"127.0.0.1:{FreePorts.Take()}", .. arguments.Split(' ')]);

        (run.ExitCode, run.Output).Should().Be(((int)ExitCode.WrongUsage, ""));
        run.Errors.Should().Contain(message);
    }

    [Fact]
    public async Task Gateway_WithoutACertificate_DiffersFromBothKindsOnlyInAskingForStaleRoutes()
    {
        var (forGateway, forBoth) = (await RunAsync("--for GATEWAY"), await RunAsync("--listen 127.0.0.1:6000"));

        forGateway.Output.Should().Contain("mode tcp")
            .And.Be(forBoth.Output.Replace("/healthz?", "/healthz?stale-routes&", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Checks_OfOneKindOfClient_UsePlainText()
    {
        var run = await RunAsync($"--for worker {AddTls}");

        run.Output.Should().Contain(" check").And.NotContain("check-ssl");
    }

    [Theory]
    [InlineData(AddTls, "works only once the nodes use TLS")]
    [InlineData($"{AddTls} --listen :6000", "whoever reaches 0.0.0.0:6000 has the identity in /tls/w1.pem")]
    [InlineData("--proxy-cert w1.pem --proxy-ca /ca.pem", "w1.pem is a relative path")]
    public async Task RiskyOptions_GetAWarning(string arguments, string warning)
    {
        var run = await RunAsync($"--for worker {arguments}");

        run.ExitCode.Should().Be(0);
        run.Errors.Should().Contain(warning);
    }

    [SkippableTheory]
    [InlineData("tls.crt", "tls.key")]
    [InlineData("both.pem", "both.pem")]
    [InlineData("a b\t#'\"\\x41$HOME${X[*]}%[src]\r\nü,:.crt", "a b\t#'\"\\x41$HOME${X[*]}%[src]\r\nü,:.key")]
    [Trait("Category", "Long")]
    public async Task Haproxy_LoadsTheFiles_WhateverTheirNames(string certificateName, string keyName)
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        await using var authority = TestAuthority.Create();
        var (certificate, key) = authority.IssueCertificateFiles("issued", "vectron://1/gateway/edge");
        var files = new ProxyTlsFiles(
            authority.WriteFile(certificateName, await File.ReadAllTextAsync(certificate) + "\n"),
            authority.WriteFile($"ca of {certificateName}", authority.CertificatePem));
        await File.AppendAllTextAsync(Path.Combine(authority.Directory, keyName), await File.ReadAllTextAsync(key));

        foreach (var client in new[] { ProxyClient.Worker, ProxyClient.Gateway })
        {
            var options = new ProxyOptions("127.0.0.1:6000") { Client = client, TlsFiles = files };
            await HaproxyProcess.AssertValidAsync(HaproxyConfig.Write(Targets, options));
            await HaproxyProcess.AssertValidAsync(HaproxyConfig.Write(Targets, options with { ChecksUseTls = true }));
        }
    }

    [SkippableFact]
    public async Task Haproxy_AcceptsTheFilesWithoutTls()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        foreach (var client in Enum.GetValues<ProxyClient>())
        {
            await HaproxyProcess.AssertValidAsync(HaproxyConfig.Write(Targets, new(":::6000") { Client = client }));
        }
    }

    [Theory]
    [InlineData("pd1", false, "ipv4@pd1")]
    [InlineData("pd1", true, "ipv6@pd1")]
    [InlineData("fd00::1", false, "fd00::1")]
    public void Host_OfAProxyThatAddsTls_HasItsAddressFamily(string host, bool hasOnlyIPv6, string expected)
    {
        var options = new ProxyOptions("127.0.0.1:6000") { Client = ProxyClient.Gateway, TlsFiles = new("/a", "/b") };

        HaproxyConfig.Write([new(1, host, 6001, 8001) { HasOnlyIPv6 = hasOnlyIPv6 }], options)
            .Should().Contain($"server pd1 {expected}:6001 ");
    }

    [Fact]
    public void InternalAddress_HasTheClientsPort_AndALoopbackAddressOfItsOwn()
    {
        string[] hosts = ["127.0.0.1", "127.0.0.2", "0.0.0.0", "::", "::1", "localhost"];

        hosts.Select(host => new ProxyOptions($"{host}:6000").InternalAddress).Should().OnlyHaveUniqueItems()
            .And.AllSatisfy(address => address.Should().MatchRegex(@"^127(\.\d+){3}:6000$"));
    }

    [Fact]
    public void SharedConnection_HasTimeForEveryAttemptToReachANode()
    {
        var options = new ProxyOptions("127.0.0.1:6000") { Client = ProxyClient.Gateway, TlsFiles = new("/a", "/b") };
        var config = HaproxyConfig.Write(Targets, options);

        var attempts = 1 + Read("listen vectron-pd", "retries");
        Read("listen calls", "timeout connect").Should().BeGreaterThan(attempts * Read("defaults", "timeout connect"));

        int Read(string section, string setting) => int.Parse(
            Regex.Match(config, $@"\n{section}\n(?:    .*\n)*?    {setting} (\d+)s?\n").Groups[1].Value,
            CultureInfo.InvariantCulture);
    }

    // During a reload, the process of an earlier configuration must find the new one at the same address.
    [Fact]
    public void InternalAddress_StaysTheSame() =>
        new ProxyOptions("127.0.0.1:6000").InternalAddress.Should().Be("127.242.106.187:6000");

    [Fact]
    public void Path_ThatHaproxyWouldTakeForAKeyword_StaysAFile() =>
        HaproxyPath.Quote("@system-ca").Should().Be("\"./@system-ca\"");

    // Runs the command against a cluster without TLS.
    private static async Task<CliRun> RunAsync(string arguments)
    {
        var status = new GetClusterStatusResponse { AnsweringNodeId = 1, LeaderNodeId = 1 };
        status.Nodes.Add(new NodeStatus { NodeId = 1, Member = true, GrpcAddress = "127.0.0.1:1" });
        status.Nodes[0].Role = "leader";
        status.Nodes.Add(new NodeStatus { NodeId = 2, Member = true, GrpcAddress = "127.0.0.2:1" });
        await using var node = await FakeDriverNode.StartAsync(_ => status);

        // On a busy machine, a node's first call can take longer than the default timeout.
        return await InProcessCli.RunAsync(
            $"haproxy-config --timeout 50s --address {node.Address} --http-port {ClosedPort} {arguments}".Split(' '));
    }
}
