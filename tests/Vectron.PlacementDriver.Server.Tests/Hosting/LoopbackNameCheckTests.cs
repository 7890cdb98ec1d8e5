using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>Tests listeners whose host name resolves to a loopback address.</summary>
public sealed class LoopbackNameCheckTests
{
    private readonly RecordingLogger<LoopbackNameCheck> logger = new();

    [Theory]
    [InlineData("127.0.1.1", "192.0.2.2")]
    [InlineData("::1", "192.0.2.2")]
    [InlineData("127.0.1.1", null)]
    public void Run_WithItsOwnNameOnLoopback_NamesTheCauseAndTheFix(string own, string? others)
    {
        Run("-raft-addr pd1:7001", own, others).Should().ContainAll(own, "-raft-addr 0.0.0.0:7001", "/etc/hosts");

        logger.Lines.Should().ContainSingle();
    }

    [Fact]
    public void Run_WithOnlyTheClientListenerOnLoopback_OnlyWarns()
    {
        Run("-raft-addr 0.0.0.0:7001 -grpc-addr pd1:6001", "127.0.1.1", "192.0.2.2").Should().BeNull();

        logger.Lines.Should().ContainSingle();
    }

    [Theory]
    [InlineData("0.0.0.0", "127.0.1.1", "192.0.2.2")]
    [InlineData("pd1", "192.0.2.1", "192.0.2.2")]
    [InlineData("pd1", "127.0.1.1 192.0.2.1", "192.0.2.2")]
    [InlineData("pd1", "127.0.1.1", "127.0.1.2")]
    public void Run_WhenPeersCanReachTheNode_SaysNothing(string host, string own, string others)
    {
        Run($"-raft-addr {host}:7001", own, others).Should().BeNull();

        logger.Lines.Should().BeEmpty();
    }

    private string? Run(string flags, string own, string? others)
    {
        var options = TestSettingsReader.Read(
            new SettingErrors(), $"-insecure -initial-members 1:pd1:7001,2:pd2:7001,3:pd3:7001 {flags}", "");
        return new LoopbackNameCheck(options, Resolve, logger).Run();

        IPAddress[] Resolve(string host) => (host == "pd1" ? own : others) is { } addresses
            ? [.. addresses.Split(' ').Select(IPAddress.Parse)]
            : throw new SocketException((int)SocketError.HostNotFound);
    }
}
