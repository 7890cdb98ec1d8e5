using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>
/// Tests when each decider allows or refuses a worker. The cluster has five workers, and shard 1 is on workers 1 to 3.
/// A decider's published name, such as "staying" or "history", may differ from the name of its class.
/// </summary>
public sealed class DeciderTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(5, new ClusterSettings { ShardsPerCollection = 1 });

    public DeciderTests() => cluster.CreateCollection("docs");

    [Fact]
    public void Explain_EligibleWorker_GetsYesFromEveryDecider() =>
        GetDecisionsForShard1(5).Should().OnlyContain(decision => decision.Verdict == Verdict.Yes && decision.Reason.Length > 10);

    [Fact]
    public void Explain_WithoutAShard_AsksOnlyTheWorkerDeciders() =>
        DeciderChain.Explain(new PlacementRequest(new PlacementContext(cluster.Current), cluster.Worker(5)))
            .Should().HaveCount(DeciderChain.WorkerDeciders.Length);

    [Fact]
    public void JoinedDecider_WorkerWithoutAHeartbeat_ReturnsNo()
    {
        cluster.Register(5);

        AssertRefused(5, "joined", "worker 5 has registered but not sent a heartbeat yet");
    }

    [Fact]
    public void AliveDecider_SilentWorker_ReturnsNo()
    {
        cluster.MarkUnhealthy(5);

        AssertRefused(5, "alive", "worker 5 has been silent for 30 s");
    }

    [Fact]
    public void StayingDecider_DrainingWorker_ReturnsNo()
    {
        cluster.Apply(new DrainWorker(5)).IsAccepted.Should().BeTrue();

        AssertRefused(5, "staying", "worker 5 is draining");
    }

    [Fact]
    public void RoleDecider_SearchOnlyWorker_ReturnsNo()
    {
        cluster.Register(6, "", WorkerCapability.SearchOnly);
        cluster.SendHeartbeat(6);

        AssertRefused(6, "role", "worker 6 only serves searches");
    }

    [Fact]
    public void HistoryDecider_WorkerThatRunsAnUnassignedShard_ReturnsNo()
    {
        cluster.Apply(TestCluster.Heartbeat(5) with { RunningShards = [1] });

        AssertRefused(5, "history", "worker 5 runs shard 1, which was never assigned to it");
    }

    [Fact]
    public void DiskDecider_NearlyFullDisk_ReturnsNo()
    {
        cluster.Apply(TestCluster.Heartbeat(5) with { Load = WorkerLoad.None with { DiskMilliPercent = 90_500 } });

        GetDecisionsForShard1(5).First(decision => decision.Verdict != Verdict.Yes)
            .Should().Be(new Decision("disk", Verdict.No, "the disk of worker 5 is 90 % full and must be below 85 %"));
    }

    [Fact]
    public void MemberDecider_WorkerThatAlreadyHasTheShard_ReturnsNo() => AssertRefused(2, "member", "worker 2 already holds shard 1");

    [Fact]
    public void FormerMemberDecider_WorkerWithTheIdOfAFormerMember_ReturnsNo()
    {
        var shard = cluster.Shard(1) with { FormerHosts = [new FormerHost(5, "elsewhere:1", true, 1)] };

        AssertRefused(
            5,
            "former-member",
            "worker 5 at worker-5:9191 was a member of shard 1 before, and can return only with the capabilities "
            + "rejoin and full_snapshots: see change 16 in docs/appendices/worker-changes.md. "
            + "To let it join with an empty disk and a new id, drain it and then run 'vectron-pd worker disk-lost 5'",
            shard);
    }

    [Fact]
    public void FormerMemberDecider_WorkerAtTheAddressOfAMemberWithALostDisk_ReturnsNo()
    {
        cluster.Apply(new DeclareDiskLost(2)).IsAccepted.Should().BeTrue();
        cluster.Register(2).Id.Should().Be(6);
        cluster.SendHeartbeat(6);

        // Worker 6 has taken over the address of worker 2, so worker 2 must leave the shard before worker 6 can join.
        AssertRefused(6, "former-member", "worker 6 has the address worker-2:9191 of another member of shard 1, which must be removed first");
    }

    [Fact]
    public void FailedStartDecider_RecentFailure_ReturnsNo()
    {
        var shard = cluster.Shard(1) with { FormerHosts = [new FormerHost(5, "worker-5:9191", false, cluster.UnixMs - 1)] };

        GetDecisions(5, shard).Single(decision => decision.Decider == "failed-start").Verdict.Should().Be(Verdict.No);
    }

    // Worker 5 is in zone c. "Lacks one of the zones a, b" means that it is in neither of the allowed zones.
    // "Lacks a zone other than 'c'" means that it is in a zone that the collection avoids.
    [Theory]
    [InlineData("gpu", "", "", "worker 5 lacks capability 'gpu', which collection 'docs' requires")]
    [InlineData("", "a,b", "", "worker 5 lacks one of the zones a, b, which collection 'docs' requires")]
    [InlineData("", "", "c", "worker 5 lacks a zone other than 'c', which collection 'docs' requires")]
    [InlineData("avx512", "a,c", "b", null)]
    public void CollectionRulesDecider_ReturnsNoUnlessTheWorkerMeetsTheRules(string capabilities, string allowedZones, string avoidedZones, string? expectedReason)
    {
        cluster.Register(5, "c", "avx512");
        cluster.SendHeartbeat(5);
        cluster.Apply(new SetCollectionPlacement("docs", 3, new CollectionPlacement(SplitList(capabilities), SplitList(allowedZones), SplitList(avoidedZones)), Forced: false))
            .IsAccepted.Should().BeTrue();

        GetDecisions(5, cluster.Shard(1)).Single(decision => decision.Decider == "collection-rules").Should().Be(expectedReason is null
            ? new Decision("collection-rules", Verdict.Yes, "worker 5 meets the rules of collection 'docs'")
            : new Decision("collection-rules", Verdict.No, expectedReason));

        static ImmutableArray<string> SplitList(string text) => [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries)];
    }

    [Fact]
    public void SpreadDecider_BalancingMoveIntoAnotherReplicasZone_ReturnsNo()
    {
        cluster.Register(2, "b");
        cluster.SendHeartbeat(2);
        cluster.Register(5, "b");
        cluster.SendHeartbeat(5);

        // Worker 1 shares its zone with another replica too, so a move from worker 1 to worker 5 makes nothing worse.
        GetDecisions(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spread")
            .Should().Be(new Decision("spread", Verdict.Yes, "other replicas of the shard near worker 5: 1 in its zone, 1 in its rack"));

        // Once worker 1 has a zone to itself, the same move would bring the replicas closer together.
        cluster.Register(1, "a");
        cluster.SendHeartbeat(1);
        GetDecisions(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spread")
            .Should().Be(new Decision("spread", Verdict.No, "worker 5 is too close to the shard's other replicas: 1 in its zone, 1 in its rack"));
        GetDecisions(5, cluster.Shard(1), MoveKind.Drain, 1).Single(decision => decision.Decider == "spread").Verdict.Should().Be(Verdict.Yes);
    }

    [Fact]
    public void SpareWorkerDecider_LastSpareWorker_CanBeReservedForRepairs()
    {
        cluster.MarkUnhealthy(4);
        GetDecisions(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spare").Verdict.Should().Be(Verdict.Yes);

        cluster.Apply(new UpdateSettings([new SettingValue("reserve_spare_worker", 1)]));

        GetDecisions(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spare").Verdict.Should().Be(Verdict.No);
        GetDecisions(5, cluster.Shard(1), MoveKind.Repair, 1).Single(decision => decision.Decider == "spare").Verdict.Should().Be(Verdict.Yes);
    }

    [Fact]
    public void MoveLimitDecider_LimitReached_ReturnsThrottle()
    {
        cluster.Apply(UpdateSettings.ForAll(new ClusterSettings { ShardsPerCollection = 1, MaxMoves = 1 }));
        cluster.CreateCollection("more");
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [1], Leaders = [new ShardLeaderReport(1, 1)] });
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 5, 1, CodedMessage.FromText("why"))])).IsAccepted.Should().BeTrue();

        var otherShard = cluster.Shard(2) with { Replicas = [2, 3, 4], LeaderId = 2 };
        GetDecisions(5, otherShard, MoveKind.Drain, 2).Single(decision => decision.Decider == "move-limits")
            .Should().Be(new Decision(
                "move-limits", Verdict.Throttle, "the cluster has reached its limit on concurrent moves (1)"));
    }

    [Fact]
    public void DeciderNames_AreUnique() =>
        DeciderChain.WorkerDeciders.Concat(DeciderChain.ShardDeciders).Select(decider => decider.Name).Should().OnlyHaveUniqueItems();

    private void AssertRefused(ulong worker, string decider, string expectedReason, Shard? shard = null) =>
        GetDecisions(worker, shard ?? cluster.Shard(1)).Where(decision => decision.Verdict != Verdict.Yes)
            .Should().Equal(new Decision(decider, Verdict.No, expectedReason));

    private ImmutableArray<Decision> GetDecisionsForShard1(ulong worker) => GetDecisions(worker, cluster.Shard(1));

    private ImmutableArray<Decision> GetDecisions(ulong worker, Shard shard, MoveKind kind = MoveKind.Repair, ulong source = 0) =>
        DeciderChain.Explain(new PlacementRequest(new PlacementContext(cluster.Current), cluster.Worker(worker), shard, kind, source));
}
