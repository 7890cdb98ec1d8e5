using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

public sealed class HostSpreadTests
{
    // Each worker holds a replica of the only shard.
    [Theory]
    [InlineData("a b c", null)]
    [InlineData("a a a", null)]
    [InlineData("localhost 127.0.0.1 [::1]", null)]
    [InlineData("a a b b c", null)]
    [InlineData("a b B", "*such as 'b'*: add workers on a third host*")]
    [InlineData("[fd00::1] [fd00::2] [fd00::2]", "*such as '[fd00::2]'*")]
    [InlineData("a b c c c", "shard 1 has too many replicas on one host, such as 'c'*: add * the other hosts*")]
    public void Doctor_WarnsIfOneOfSeveralHostsHasAMajority(string hosts, string? expected)
    {
        var names = hosts.Split(' ');
        var settings = new ClusterSettings { ShardsPerCollection = 1, ReplicationFactor = names.Length };
        var cluster = TestCluster.WithWorkers(0, settings);
        foreach (var (i, host) in names.Index())
        {
            var registration = TestCluster.Registration(i + 1) with { RaftAddress = $"{host}:{9191 + i}" };
            cluster.SendHeartbeat(cluster.Apply(registration).Id);
        }

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();

        if (expected is null)
        {
            cluster.Current.GetFinding("host-spread").Should().BeNull();
            return;
        }

        cluster.Current.GetFindingsText("host-spread").Should().Match(expected);
    }

    [Fact]
    public void DrainedWorker_DoesNotCountAsAnotherHost()
    {
        var cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 1 });
        foreach (var (i, host) in "aaab".Index())
        {
            var registration = TestCluster.Registration(i + 1) with { RaftAddress = $"{host}:{9191 + i}" };
            cluster.SendHeartbeat(cluster.Apply(registration).Id);
        }

        cluster.Apply(new DrainWorker(4)).IsAccepted.Should().BeTrue();
        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        cluster.Current.GetFinding("host-spread").Should().BeNull();

        cluster.Apply(new UndrainWorker(4)).IsAccepted.Should().BeTrue();
        cluster.Current.GetFinding("host-spread").Should().NotBeNull();
    }
}
