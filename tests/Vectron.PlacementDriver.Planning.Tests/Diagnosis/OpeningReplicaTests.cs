using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>While a real worker opens a shard, it reports the shard as running, but names no leader.</summary>
public sealed class OpeningReplicaTests
{
    [Theory]
    [InlineData(1, 1, 20, "replicas-outside-group", "worker 1 is")]
    [InlineData(1, 1, 60, "shards-leaderless", "worker 1 is")]
    [InlineData(1, 1, 1_200, "shards-leaderless", "worker 1 is")]
    [InlineData(3, 1, 60, "replicas-outside-group", "worker 1 is")]
    [InlineData(3, 2, 60, "shards-leaderless", "workers 1 and 2 are")]
    public void Doctor_SaysThatARestartedWorkerStillOpensItsShard(
        int replicas, int restarted, int seconds, string check, string subject)
    {
        var cluster = Restart(replicas, restarted);
        var leader = 2 * restarted < replicas ? (ulong)replicas : 0;

        Report(cluster, seconds, id => id <= (ulong)restarted ? 0 : leader);

        var finding = cluster.Current.GetFinding(check)!;
        finding.Problem.Should().EndWith($"{subject} probably still opening shard 1 after a restart");
        finding.Advice.Should().StartWith("wait").And.EndWith(replicas == 1 ? "read its log" : "raft addresses");
        Report(cluster, 5, _ => (ulong)replicas);
        cluster.Current.GetFinding(check).Should().BeNull();
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(3, 60)]
    public void Doctor_IfAMajorityIsOpen_PointsAtTheRaftAddresses(int restarted, int secondsWithLeader)
    {
        var cluster = Restart(replicas: 3, restarted);
        Report(cluster, secondsWithLeader, _ => 3);

        Report(cluster, 60, _ => 0);

        cluster.Current.GetFindingsText("shards-leaderless").Should().Contain("raft addresses").And.NotContain("open");
    }

    [Theory]
    [InlineData(3, 3, 115, null)]
    [InlineData(3, 3, 120, "the data directories of workers 1, 2 and 3 are empty")]
    [InlineData(1, 1, 120, "the data directory of worker 1 is empty")]
    [InlineData(3, 2, 1_200, null)]
    public void Doctor_IfAllWorkersOpenAShardForTwoMinutes_AsksWhetherTheyAreEmpty(
        int replicas, int restarted, int seconds, string? question)
    {
        var cluster = Restart(replicas, restarted);

        Report(cluster, seconds, _ => 0);

        var advice = cluster.Current.GetFinding("shards-leaderless")!.Advice;
        advice.Should().Contain("Another restart would begin that work again").And.NotContain("delet");
        advice.Contains(question ?? "empty", StringComparison.Ordinal).Should().Be(question is not null);
    }

    [Fact]
    public void Doctor_IfAWorkerMayLackItsVolume_AdvisesWaitingOnlyWithTheVolume()
    {
        var cluster = Restart(replicas: 3, restarted: 2);
        var workers = cluster.Current.Workers.SetItem(1, cluster.Worker(1) with { ReturnedWithoutData = true });
        cluster.Machine.Restore(cluster.Current with { Workers = workers });

        Report(cluster, 60, _ => 0);

        cluster.Current.GetFinding("shards-leaderless")!.Advice.Should().StartWith("if its volume is mounted, wait");
    }

    [Fact]
    public void Doctor_AfterAnotherRestart_CountsTheTwoMinutesAgain()
    {
        var cluster = Restart(replicas: 3, restarted: 3);
        Report(cluster, 120, _ => 0);

        cluster.Register(1);
        Report(cluster, 60, _ => 0);

        cluster.Current.GetFindingsText("shards-leaderless").Should().Contain("opening").And.NotContain("empty");
    }

    [Fact]
    public void Doctor_IfTheFormerLeaderCountsAsHung_StillWarnsAgainstARestart()
    {
        var cluster = Restart(replicas: 3, restarted: 3);
        Report(cluster, 120, _ => 0);

        cluster.Apply(new MarkHungReplicas([new HungReplicas(3, [1])]));

        cluster.Current.GetFinding("worker-hung")!.Advice.Should()
            .Be("check its log, but do not restart it while it may be opening its shards");
        cluster.Current.GetFinding("shards-leaderless")!.Essential.Should().Contain("are empty");
    }

    private static TestCluster Restart(int replicas, int restarted)
    {
        var cluster = TestCluster.WithOneShard(replicas);
        Report(cluster, 60, _ => (ulong)replicas);
        foreach (var number in Enumerable.Range(1, restarted))
        {
            cluster.SendHeartbeat(cluster.Register(number).Id);
        }

        return cluster;
    }

    private static void Report(TestCluster cluster, int seconds, Func<ulong, ulong> getLeader)
    {
        for (var elapsed = 0; elapsed < seconds; elapsed += 5)
        {
            cluster.UnixMs += 5_000;
            foreach (var id in cluster.Current.Workers.Keys)
            {
                cluster.Apply(MoveScenario.CreateHeartbeat(id, epoch: 1, leader: getLeader(id)));
            }
        }
    }
}
