using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Placement;

/// <summary>
/// Tests each decider with one allowed and one refused worker. The cluster has five workers, and shard 1 is on workers
/// 1 to 3.
/// </summary>
public sealed class DeciderTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(5, new ClusterSettings { ShardsPerCollection = 1 });

    public DeciderTests() => cluster.Create("docs");

    [Fact]
    public void Explain_EligibleWorker_GetsYesFromEveryDecider() =>
        Explain(5).Should().OnlyContain(decision => decision.Verdict == Verdict.Yes && decision.Sentence.Length > 10);

    [Fact]
    public void Explain_WithoutAShard_AsksOnlyTheWorkerDeciders() =>
        DeciderChain.Explain(new PlacementQuestion(new PlacementContext(cluster.Current), cluster.Worker(5)))
            .Should().HaveCount(DeciderChain.WorkerDeciders.Length);

    [Fact]
    public void Joined_WorkerWithoutAHeartbeat_SaysNo()
    {
        cluster.Register(5);

        ShouldRefuse(5, "joined", "worker 5 has registered but not sent a heartbeat yet");
    }

    [Fact]
    public void Alive_SilentWorker_SaysNo()
    {
        cluster.Silence(5);

        ShouldRefuse(5, "alive", "worker 5 has been silent for 30 s");
    }

    [Fact]
    public void Staying_DrainingWorker_SaysNo()
    {
        cluster.Do(new DrainWorker(5)).IsAccepted.Should().BeTrue();

        ShouldRefuse(5, "staying", "worker 5 is draining");
    }

    [Fact]
    public void Role_SearchOnlyWorker_SaysNo()
    {
        cluster.Register(6, "", WorkerCapability.SearchOnly);
        cluster.Beat(6);

        ShouldRefuse(6, "role", "worker 6 only serves searches");
    }

    [Fact]
    public void History_WorkerThatRunsAnUnassignedShard_SaysNo()
    {
        cluster.Do(TestCluster.Heartbeat(5) with { RunningShards = [1] });

        ShouldRefuse(5, "history", "worker 5 runs shard 1, which was never assigned to it");
    }

    [Fact]
    public void Disk_NearlyFull_SaysNo()
    {
        cluster.Do(TestCluster.Heartbeat(5) with { Load = WorkerLoad.None with { DiskMilliPercent = 90_500 } });

        Explain(5).First(decision => decision.Verdict != Verdict.Yes)
            .Should().Be(new Decision("disk", Verdict.No, "the disk of worker 5 is 90 % full and must be below 85 %"));
    }

    [Fact]
    public void Member_WorkerThatAlreadyHasTheShard_SaysNo() => ShouldRefuse(2, "member", "worker 2 already holds shard 1");

    [Fact]
    public void FormerMember_SameWorkerId_SaysNo()
    {
        var shard = cluster.Shard(1) with { FormerHosts = [new FormerHost(5, "elsewhere:1", true, 1)] };

        ShouldRefuse(5, "former-member", "worker 5 at worker-5:9191 was a member of shard 1 before, and a removed member cannot rejoin. It could join with an empty disk and a new id: vectron-pd worker disk-lost 5", shard);
    }

    [Fact]
    public void FormerMember_AtTheAddressOfAMemberWhoseDiskIsLost_SaysNo()
    {
        cluster.Do(new DeclareDiskLost(2)).IsAccepted.Should().BeTrue();
        cluster.Register(2).Id.Should().Be(6);
        cluster.Beat(6);

        ShouldRefuse(6, "former-member", "worker 6 has the address worker-2:9191 of another member of shard 1, which must be removed first");
    }

    [Fact]
    public void FailedStart_RecentFailure_SaysNo()
    {
        var shard = cluster.Shard(1) with { FormerHosts = [new FormerHost(5, "worker-5:9191", false, cluster.UnixMs - 1)] };

        Decide(5, shard).Single(decision => decision.Decider == "failed-start").Verdict.Should().Be(Verdict.No);
    }

    [Theory]
    [InlineData("gpu", "", "", "worker 5 lacks capability 'gpu', which collection 'docs' requires")]
    [InlineData("", "a,b", "", "worker 5 lacks one of the zones a, b, which collection 'docs' requires")]
    [InlineData("", "", "c", "worker 5 lacks a zone other than 'c', which collection 'docs' requires")]
    [InlineData("avx512", "a,c", "b", null)]
    public void Rules_SayNoUnlessTheWorkerMeetsThem(string capabilities, string use, string avoid, string? sentence)
    {
        cluster.Register(5, "c", "avx512");
        cluster.Beat(5);
        cluster.Do(new SetCollectionPlacement("docs", 3, new CollectionPlacement(List(capabilities), List(use), List(avoid)), Forced: false))
            .IsAccepted.Should().BeTrue();

        Decide(5, cluster.Shard(1)).Single(decision => decision.Decider == "collection-rules").Should().Be(sentence is null
            ? new Decision("collection-rules", Verdict.Yes, "worker 5 meets the rules of collection 'docs'")
            : new Decision("collection-rules", Verdict.No, sentence));

        static ImmutableArray<string> List(string text) => [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries)];
    }

    [Fact]
    public void Spread_BalancingMoveIntoAnotherReplicasZone_SaysNo()
    {
        cluster.Register(2, "b");
        cluster.Beat(2);
        cluster.Register(5, "b");
        cluster.Beat(5);

        Decide(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spread")
            .Should().Be(new Decision("spread", Verdict.Yes, "worker 5 would share its zone with 1 other replicas and its rack with 1"));
        cluster.Register(1, "a");
        cluster.Beat(1);
        Decide(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spread")
            .Should().Be(new Decision("spread", Verdict.No, "worker 5 would share its zone with 1 other replicas and its rack with 1, which is too crowded"));
        Decide(5, cluster.Shard(1), MoveKind.Drain, 1).Single(decision => decision.Decider == "spread").Verdict.Should().Be(Verdict.Yes);
    }

    [Fact]
    public void Spare_LastUnusedWorker_SaysNoOnlyToBalancingAndOnlyIfReserved()
    {
        cluster.Silence(4);
        Decide(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spare").Verdict.Should().Be(Verdict.Yes);

        cluster.Do(new UpdateSettings([new SettingValue("reserve_spare_worker", 1)]));

        Decide(5, cluster.Shard(1), MoveKind.Rebalance, 1).Single(decision => decision.Decider == "spare").Verdict.Should().Be(Verdict.No);
        Decide(5, cluster.Shard(1), MoveKind.Repair, 1).Single(decision => decision.Decider == "spare").Verdict.Should().Be(Verdict.Yes);
    }

    [Fact]
    public void MoveLimits_WhenReached_SayThrottle()
    {
        cluster.Do(UpdateSettings.To(new ClusterSettings { ShardsPerCollection = 1, MaxMovesPerWorker = 1 }));
        cluster.Create("more");
        cluster.Do(TestCluster.Heartbeat(1) with { RunningShards = [1], Leaders = [new ShardLeaderReport(1, 1)] });
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 5, 1, CodedMessage.OfText("why"))])).IsAccepted.Should().BeTrue();

        var other = cluster.Shard(2) with { Replicas = [2, 3, 4], LeaderId = 2 };
        Decide(5, other, MoveKind.Drain, 2).Single(decision => decision.Decider == "move-limits")
            .Should().Be(new Decision("move-limits", Verdict.Throttle, "worker 5 has reached the limit of 1 concurrent moves"));
    }

    [Fact]
    public void Names_AreDistinct() =>
        DeciderChain.WorkerDeciders.Concat(DeciderChain.ShardDeciders).Select(decider => decider.Name).Should().OnlyHaveUniqueItems();

    private void ShouldRefuse(ulong worker, string decider, string sentence, Shard? shard = null) =>
        Decide(worker, shard ?? cluster.Shard(1)).Where(decision => decision.Verdict != Verdict.Yes)
            .Should().Equal(new Decision(decider, Verdict.No, sentence));

    private ImmutableArray<Decision> Explain(ulong worker) => Decide(worker, cluster.Shard(1));

    private ImmutableArray<Decision> Decide(ulong worker, Shard shard, MoveKind kind = MoveKind.Repair, ulong source = 0) =>
        DeciderChain.Explain(new PlacementQuestion(new PlacementContext(cluster.Current), cluster.Worker(worker), shard, kind, source));
}
