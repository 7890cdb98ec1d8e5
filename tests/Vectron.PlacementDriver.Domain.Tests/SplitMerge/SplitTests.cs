using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Tests.SplitMerge;

/// <summary>Tests splitting a shard in two, and merging two shards.</summary>
public sealed class SplitTests
{
    [Fact]
    public void Split_FromStartToFinish_CoversTheSameKeysAndServesAtEveryStep()
    {
        var split = new SplittingCluster();
        split.Begin();
        var cluster = split.Cluster;

        split.Routes.Should().Equal([1UL], "the new shards have no data yet");
        cluster.Shard(2).Range.Should().Be(new KeyRange(0, ulong.MaxValue / 2));
        cluster.Shard(3).Range.Should().Be(new KeyRange((ulong.MaxValue / 2) + 1, ulong.MaxValue));
        cluster.Shard(2).Replicas[0].Should().NotBe(cluster.Shard(3).Replicas[0], "the new shards must have different leaders");
        var assigned = cluster.List(1).EnumerateArray().Single(item => item.GetProperty("shard_info").GetProperty("shard_id").GetUInt64() == 2);
        assigned.GetProperty("shard_info").GetProperty("origins").EnumerateArray().Select(one => one.GetUInt64()).Should().Equal(1UL);
        assigned.GetProperty("bootstrap").GetBoolean().Should().BeTrue();

        split.HeartbeatAll();
        split.Reshape!.Phase.Should().Be(ReshapePhase.Copying, "no worker reports that the new shards have caught up");
        cluster.Shard(1).Epoch.Should().Be(1);

        split.Following = true;
        split.HeartbeatAll();
        split.Reshape!.Phase.Should().Be(ReshapePhase.Sealing);
        cluster.Shard(1).Should().Match<Shard>(shard => shard.Sealed && shard.Epoch == 2);
        split.Routes.Should().Equal(1UL);
        cluster.ListJson(1).Should().Contain("\"sealed\":true");

        split.SealedEpochOf = _ => 1;
        split.HeartbeatAll();
        split.HeartbeatAll();
        split.Reshape!.Phase.Should().Be(ReshapePhase.Sealing, "a seal at an older epoch does not count");
        cluster.Shard(1).Published.Should().BeNull("the leader has reported the new epoch");

        split.SealedEpochOf = origin => origin.Epoch;
        split.HeartbeatAll();
        split.Reshape.Should().BeNull();
        split.Routes.Should().Equal(2UL, 3UL);
        split.HeartbeatAll();
        cluster.Current.Shards.Keys.Should().NotContain(1UL, "all replicas have reported the epoch that retired the old shard");
        cluster.Current.NextShardId.Should().Be(4, "shard ids are never reused");
        cluster.Current.History.Entries.Select(entry => entry.Text.ToString()).Should()
            .Contain("split of shard 1 into 2 and 3 begun: shard 1 holds 5000 vectors, the limit is 1000")
            .And.ContainMatch("split of shard 1 into 2 and 3 completed after * s: the new shards have all its data and serve its keys");
    }

    [Fact]
    public void Seal_IsPublishedOnceTheLeaderHasReceivedIt()
    {
        var split = new SplittingCluster();
        split.Begin();
        split.Following = true;
        split.Silent.Add(split.Cluster.Shard(1).LeaderId);
        split.HeartbeatAll();
        split.Silent.Clear();
        split.HeartbeatAll();

        split.Cluster.Shard(1).Sealed.Should().BeTrue();
        var (epoch, routeEpoch) = (split.Cluster.Shard(1).Epoch, split.Cluster.Shard(1).RouteEpoch);
        split.HeartbeatAll();

        (epoch, routeEpoch).Should().Be((2, 1));
        split.Cluster.Shard(1).RouteEpoch.Should().Be(2);
    }

    [Fact]
    public void Split_WorkerLacksTheCapability_IsRefusedAndNamesTheWorker()
    {
        var split = new SplittingCluster(capability: "write");
        split.HeartbeatAll();

        split.Plan().Should().BeEmpty();
        var outcome = split.Cluster.Do(new StartReshapes([new ReshapeStart(ReshapeKind.Split, [1], [1], 1, CodedMessage.OfText("because"))]));

        outcome.Reason.Should().Be(RejectionReason.Outdated);
        outcome.Message.Should().Be("worker 1, which holds shard 1, cannot split: it does not announce the capability 'split'");
    }

    [Fact]
    public void Split_OnWorkersWhoseSnapshotsMayBeEmpty_WaitsForTheOperator()
    {
        var split = new SplittingCluster();
        split.Cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        split.HeartbeatAll();

        const string expectedReason = "worker 1, which holds shard 1, cannot split: it does not announce the capability 'full_snapshots'";
        split.Plan().Should().BeEmpty();
        MovePlan.Next(split.Cluster.Current).Describe(split.Cluster.Current).Should().Contain($"A split of shard 1 waits: {expectedReason}.");
        var outcome = split.Cluster.Do(new StartReshapes([new ReshapeStart(ReshapeKind.Split, [1], [1], 1, CodedMessage.OfText("because"))]));

        outcome.Message.Should().Be(expectedReason);
    }

    [Fact]
    public void Split_OfAShardWithAReplicaThatMightBeEmpty_IsRefused()
    {
        var split = new SplittingCluster();
        split.Cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        for (var number = 1; number <= 3; number++)
        {
            split.Cluster.Register(number, "", WorkerCapability.FullSnapshots, WorkerCapability.Split);
        }

        split.HeartbeatAll();
        split.HeartbeatAll();
        split.Plan().Should().ContainSingle();
        split.Cluster.Put(split.Cluster.Shard(1) with { CompleteCopies = [1, 3] });

        var outcome = split.Cluster.Do(new StartReshapes([new ReshapeStart(ReshapeKind.Split, [1], [1], 1, CodedMessage.OfText("because"))]));
        split.Plan().Should().BeEmpty();
        outcome.Message.ToString().Should().StartWith("the replica on worker 2 is not proven to hold all vectors of shard 1");
    }

    [Fact]
    public void Split_IsOffByDefaultAndWhilePaused()
    {
        var disabled = new SplittingCluster(settings: new ClusterSettings { ShardsPerCollection = 1 });
        disabled.HeartbeatAll();
        disabled.Plan().Should().BeEmpty();

        var paused = new SplittingCluster();
        paused.HeartbeatAll();
        paused.Plan().Should().ContainSingle();
        paused.Cluster.Do(new PauseScheduling(SchedulingKind.Split, "not now"));
        paused.Plan().Should().BeEmpty();
    }

    [Fact]
    public void Split_WhoseWorkerDies_IsAbandonedAndTheShardKeepsServing()
    {
        var split = new SplittingCluster();
        split.Begin();
        split.Following = true;
        split.HeartbeatAll();
        split.Cluster.Shard(1).Sealed.Should().BeTrue();

        split.Silent.Add(3);
        split.Cluster.MarkDown(3);
        split.HeartbeatAll();
        ReshapeReview.FindDue(split.Cluster.Current, split.Cluster.UnixMs).Should().Equal(1UL);
        split.Cluster.Do(new ReviewReshapes([1]));

        split.Reshape.Should().BeNull();
        split.Routes.Should().Equal(1UL);
        split.Cluster.ListJson(1).Should().Contain("\"origins\":[1]", "a worker that first sees a new shard now still needs its origin");
        split.Cluster.Shard(1).Should().Match<Shard>(shard => !shard.Sealed && shard.Epoch == 3 && shard.ReshapeId == 0);
        split.HeartbeatAll();
        split.Cluster.Current.Shards.Keys.Should().Equal([1UL], "the new shards are removed from their workers");
        split.Silent.Clear();
        split.HeartbeatAll();
        split.Plan().Should().BeEmpty("a failed split is not retried immediately");
        split.Cluster.UnixMs += ReshapeRule.FailureCooldownMs;
        split.HeartbeatAll();
        split.Plan().Should().ContainSingle();
    }

    [Fact]
    public void Split_WithoutProgress_IsAbandonedAtItsDeadline()
    {
        var split = new SplittingCluster();
        split.Begin();
        var deadline = split.Reshape!.DeadlineUnixMs;
        ReshapeReview.FindDue(split.Cluster.Current, deadline - 1).Should().BeEmpty();
        ReshapeReview.FindDue(split.Cluster.Current, deadline).Should().Equal(1UL);
    }

    [Fact]
    public void Collection_DeletedDuringASplit_AlsoDeletesTheNewShards()
    {
        var split = new SplittingCluster();
        split.Begin();
        split.HeartbeatAll();

        split.Cluster.Delete("docs").IsAccepted.Should().BeTrue();
        split.HeartbeatAll();

        split.Reshape.Should().BeNull();
        split.Cluster.Current.Shards.Should().BeEmpty();
    }

    [Fact]
    public void Merge_OfNeighboursThatShrank_JoinsTheirKeyRanges()
    {
        var split = new SplittingCluster();
        split.Begin();
        split.Finish();
        split.Cluster.Do(new UpdateSettings([new SettingValue("merge_vectors", 300)], "test"));
        split.VectorsOf = _ => 400;
        split.HeartbeatAll();
        split.Plan().Should().BeEmpty("the two shards together are above the limit");
        split.VectorsOf = _ => 100;

        split.Begin();
        split.Finish();

        split.Routes.Should().Equal(4UL);
        split.Cluster.Shard(4).Range.Should().Be(new KeyRange(0, ulong.MaxValue));
        split.HeartbeatAll();
        split.Cluster.Current.Shards.Keys.Should().Equal(4UL);
        split.Plan().Should().BeEmpty("a collection never shrinks below its initial number of shards");
    }

    [Fact]
    public void Shards_OfASplit_AreNotMovedAndExplainWhy()
    {
        var split = new SplittingCluster();
        split.Begin();
        split.HeartbeatAll();

        MovePlanner.PlanAll(split.Cluster.Current).Should().BeEmpty();
        Explainer.Explain(split.Cluster.Current, split.Cluster.Shard(1)).Sentences.Should()
            .Contain("The copying phase started 5 s ago and is waiting: the leader of shard 2, worker 1, has yet to report that it follows shard 1.")
            .And.Contain("It serves meanwhile.");
        Explainer.Explain(split.Cluster.Current, split.Cluster.Shard(3)).Sentences.Should()
            .Contain("It gets no requests until then.");
    }
}
