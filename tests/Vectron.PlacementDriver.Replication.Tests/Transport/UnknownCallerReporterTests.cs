using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>
/// A misconfigured node of another cluster is not mistaken for a member that lost its data directory.
/// </summary>
public sealed class UnknownCallerReporterTests : IDisposable
{
    private const string RemoteAddress = "ipv4:10.0.0.9:41000";

    private readonly RecordingLogger log = new();
    private readonly FakeTimeProvider time = new();

    public void Dispose() => log.Dispose();

    [Fact]
    public async Task ReportIfUnknown_NodeFromAnotherCluster_LogsItsAddressOnceAMinute()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var reporter = new UnknownCallerReporter(cluster.Nodes[0].Raft.Local, time, log);
        var foreignNode = CreateCallerIdentity(cluster, "staging:7001");

        reporter.ReportIfUnknown(foreignNode, RemoteAddress);
        reporter.ReportIfUnknown(foreignNode, RemoteAddress);
        log.Lines.Should().ContainSingle().Which.Should().Contain(RemoteAddress).And.Contain("staging:7001")
            .And.Contain("correct its -initial-members").And.NotContain("data directory was replaced");

        time.Advance(TimeSpan.FromMinutes(1));
        reporter.ReportIfUnknown(foreignNode, RemoteAddress);
        log.Lines.Should().HaveCount(2);
    }

    [Fact]
    public async Task ReportIfUnknown_MemberWithANewDataDirectory_LogsThatTheDirectoryWasReplaced()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var local = cluster.Nodes[0].Raft.Local;
        var reporter = new UnknownCallerReporter(local, time, log);

        reporter.ReportIfUnknown(CreateCallerIdentity(cluster, local.Identity.Address.ToString()), RemoteAddress);
        reporter.ReportIfUnknown(local.CreateNodeIdentity(isEmpty: false), RemoteAddress);

        log.Lines.Should().ContainSingle().Which.Should().Contain("its data directory was replaced");
    }

    private static NodeIdentity CreateCallerIdentity(TestCluster cluster, string address)
    {
        var caller = cluster.Nodes[0].Raft.Local.CreateNodeIdentity(isEmpty: true);
        (caller.Incarnation, caller.RaftAddress) = (new string('1', 32), address);
        return caller;
    }
}
