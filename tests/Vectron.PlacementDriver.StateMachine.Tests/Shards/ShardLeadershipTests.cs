using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Shards;

/// <summary>
/// Tests how the driver learns a shard's leader. The only shard has id 1 and five replicas. Each pair in a heartbeat is
/// (shard, leader), so <c>SendHeartbeat(3, (1, 2))</c> means that worker 3 reports worker 2 as the leader of shard 1.
/// </summary>
public sealed class ShardLeadershipTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard(5);

    private ulong LeaderId => cluster.Shard(1).LeaderId;

    [Fact]
    public void LeaderReport_ShardHasNoLeaderYet_IsAcceptedAndEndsBootstrap()
    {
        var epoch = cluster.Current.AssignmentsEpoch;

        cluster.SendHeartbeat(3, (1, 2));

        LeaderId.Should().Be(2);
        cluster.Shard(1).Bootstrapped.Should().BeTrue();
        cluster.Shard(1).Epoch.Should().Be(1, "electing a leader does not change the membership");
        cluster.Current.AssignmentsEpoch.Should().Be(epoch + 1, "the assignment lists no longer tell workers to bootstrap");
    }

    [Theory]
    [InlineData(6UL, 1UL)]
    [InlineData(1UL, 6UL)]
    [InlineData(1UL, 0UL)]
    [InlineData(1UL, ulong.MaxValue)]
    public void LeaderReport_ReporterOrLeaderIsNotAMember_IsIgnored(ulong reporter, ulong leader)
    {
        cluster.Register(6);
        cluster.SendHeartbeat(6);

        cluster.SendHeartbeat(reporter, (1, leader), (0, 1), (2, 1), (ulong.MaxValue, 1));

        LeaderId.Should().Be(0);
        cluster.Shard(1).Bootstrapped.Should().BeFalse();
    }

    [Fact]
    public void LeaderReport_OldLeaderStepsDownAndNewLeaderReportsItself_IsAccepted()
    {
        cluster.SendHeartbeat(1, (1, 1));
        var assignmentsRevision = cluster.Worker(4).AssignmentsRevision;
        var epoch = cluster.Current.AssignmentsEpoch;

        cluster.SendHeartbeat(1, (1, 2));
        LeaderId.Should().Be(1, "worker 2 has not confirmed that it is the leader");
        cluster.SendHeartbeat(2, (1, 2));

        LeaderId.Should().Be(2);
        cluster.Worker(4).AssignmentsRevision.Should().BeGreaterThan(assignmentsRevision, "the worker's assignment list shows the leader");
        cluster.Current.AssignmentsEpoch.Should().Be(epoch, "a leader change gives workers no new instructions");
    }

    [Fact]
    public void LeaderReport_OldLeaderStopsReportingTheShard_NewLeaderIsAccepted()
    {
        cluster.SendHeartbeat(1, (1, 1));
        cluster.SendHeartbeat(1);
        LeaderId.Should().Be(1, "a missing report does not name a new leader");

        cluster.SendHeartbeat(2, (1, 2));

        LeaderId.Should().Be(2);
    }

    [Fact]
    public void LeaderReport_OldLeaderIsUnhealthy_NewLeaderIsAccepted()
    {
        cluster.SendHeartbeat(1, (1, 1));
        cluster.MarkUnhealthy(1);

        cluster.SendHeartbeat(2, (1, 2));

        LeaderId.Should().Be(2);
    }

    [Fact]
    public void LeaderReport_TwoWorkersClaimLeadership_TheFirstStaysUntilAMajorityDisagrees()
    {
        cluster.SendHeartbeat(1, (1, 1));
        cluster.SendHeartbeat(3, (1, 1));
        cluster.SendHeartbeat(2, (1, 2));
        cluster.SendHeartbeat(1, (1, 1));
        LeaderId.Should().Be(1);

        cluster.SendHeartbeat(4, (1, 2));
        LeaderId.Should().Be(1, "only two of five members report worker 2 as the leader");
        cluster.SendHeartbeat(5, (1, 2));
        LeaderId.Should().Be(2, "three of five members report worker 2 as the leader");

        cluster.SendHeartbeat(1, (1, 1));
        cluster.SendHeartbeat(3, (1, 1));
        LeaderId.Should().Be(2, "a deposed leader and a stale follower are not a majority");
    }

    [Fact]
    public void LeaderReport_FromAMinorityOfFollowers_DoesNotReplaceAConfirmedLeader()
    {
        cluster.SendHeartbeat(1, (1, 1));

        cluster.SendHeartbeat(3, (1, 4));
        cluster.SendHeartbeat(5, (1, 2));

        LeaderId.Should().Be(1);
    }

    [Fact]
    public void MembershipReport_ImpliesThatTheReporterIsTheLeader()
    {
        cluster.Apply(TestCluster.Heartbeat(2) with { Memberships = [new ShardMembershipReport(1, 3, [1, 2, 3])] });

        LeaderId.Should().Be(2);
    }

    [Fact]
    public void MembershipAndLeaderReportInOneHeartbeat_TheLeaderReportWins()
    {
        cluster.Apply(TestCluster.Heartbeat(2) with
        {
            Memberships = [new ShardMembershipReport(1, 3, [1, 2, 3])],
            Leaders = [new ShardLeaderReport(1, 3)],
        });

        LeaderId.Should().Be(3);
    }

    [Fact]
    public void LeaderReports_ThatConflict_GiveTheSameResultInAnyOrder()
    {
        var other = TestCluster.WithOneShard(5);

        cluster.SendHeartbeat(2, (1, 3), (1, 4), (1, 3));
        other.SendHeartbeat(2, (1, 4), (1, 3), (1, 3));

        LeaderId.Should().Be(4);
        other.Shard(1).LeaderId.Should().Be(4);
    }
}
