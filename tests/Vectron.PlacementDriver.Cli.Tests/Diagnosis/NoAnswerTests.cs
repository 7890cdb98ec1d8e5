using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Tests.Probing;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>If no node answers, <c>doctor</c> says how each address fails.</summary>
public sealed class NoAnswerTests
{
    [LinuxFact("expects a closed port to refuse connections at once")]
    public async Task Doctor_ListsEachAddressInOneEntry_AndKeepsItsExitCodeAndErrorLine()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        var closed = FakeDriverNode.GetUnusedAddress();

        var run = await RunUntilAsync("refused", "-a", $"{closed},{frozen.LocalEndpoint}");

        run.ExitCode.Should().Be(3);
        run.Errors.Should().StartWith("vectron-pd: GetClusterStatus got no answer within 0.5 s");
        run.Output.Should().Match(
            $"error   no node answers: {closed}: refused; {frozen.LocalEndpoint}: no answer*\n"
            + "*proxy or a tunnel*log, its disk and its -grpc-addr*firewall*1 problem found\n");
    }

    [LinuxFact("expects a closed port to refuse connections at once")]
    public async Task Probe_HasTheEntryInItsJson_AndChecksNoLaterStep()
    {
        var closed = FakeDriverNode.GetUnusedAddress();

        var run = await RunUntilAsync("refused", "--probe", "-o", "json", "-a", closed);

        run.ExitCode.Should().Be(3);
        JsonElement.Parse(run.Output).GetProperty("findings").EnumerateArray()
            .Select(finding => finding.GetProperty("check").GetString()).Should().Equal("no-answer");
        run.GetPath()[0].Should().Be($"nodes failed: {closed}: refused");
        run.GetPath()[1..].Should().HaveCount(5).And.OnlyContain(step => step.EndsWith(" not checked"));
    }

    [Fact]
    public async Task NodeWithoutTls_IsNamedAsATlsFailure()
    {
        await using var node = await FakeDriverNode.StartAsync(_ => PathSamples.CreateStatus());
        var directory = Directory.CreateTempSubdirectory();
        try
        {
            (await InProcessCli.RunAsync("certs", "create-ca", "--dir", directory.FullName)).ExitCode.Should().Be(0);

            var run = await RunUntilAsync(
                ": TLS", "--ca", Path.Combine(directory.FullName, "ca.pem"), "-a", node.Address);

            run.ExitCode.Should().Be(3);
            run.Output.Should().ContainAll($"{node.Address}: TLS (it answers in plain text", "check --ca");
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NodeThatClosesConnections_MayBeAtItsLimit(bool usesTls)
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        await using var authority = TestAuthority.Create();
        string[] tls = usesTls ? ["--ca", authority.CertificatePath] : [];

        var run = RunUntilAsync("-max-connections", [.. tls, "-a", $"{node.LocalEndpoint}"]);
        while (await Task.WhenAny(run, node.AcceptSocketAsync()) is Task<Socket> accepted)
        {
            (await accepted).Dispose();
        }

        (await run).ExitCode.Should().Be(3);
    }

    [Fact]
    public void UnknownHost_IsNamed()
    {
        var lookup = new HttpRequestException("", new SocketException((int)SocketError.HostNotFound));
        var cause = new RpcException(new Status(StatusCode.Unavailable, "", lookup));

        var failure = AddressFailure.Of("pd1:6001", cause, detail: "");

        failure.Describe().Should().Be("pd1:6001: no such name");
        new AddressSurvey(Answers: [], [failure]).DescribeOutage().Advice.Should().Contain("DNS")
            .And.NotContain("-max-connections");
    }

    [Fact]
    public async Task NodeThatRefusesTheOperator_GetsNoEntry()
    {
        await using var node = await FakeDriverNode.StartFailingAsync(StatusCode.PermissionDenied);

        var run = await InProcessCli.RunAsync("doctor", "--timeout", "1m", "-a", node.Address);

        (run.ExitCode, run.Output).Should().Be((6, ""));
    }

    [Fact]
    public async Task NodeBehindAnAddressThatUsesUpTheTime_IsFound()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await using var node = await FakeDriverNode.StartAsync(_ => PathSamples.CreateStatus());

        var run = await RunUntilAsync("nothing found", "-a", $"{frozen.LocalEndpoint},{node.Address}");

        run.ExitCode.Should().Be(0, run.ToString());
    }

    // Retries, because on a busy machine the short time limit may pass before any address has failed.
    private static Task<CliRun> RunUntilAsync(string text, params string[] arguments) => Eventually.ResultAsync(
        () => InProcessCli.RunAsync(["doctor", "--timeout", "500ms", .. arguments]),
        run => run.Output.Contains(text, StringComparison.Ordinal));
}
