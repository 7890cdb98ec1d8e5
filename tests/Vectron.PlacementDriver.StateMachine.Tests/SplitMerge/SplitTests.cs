using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>Tests splitting a shard in two, and merging two shards.</summary>
public sealed class SplitTests
{
    [Fact]
    public void Split_FromStartToFinish_CoversTheSameKeysAndServesAtEveryStep()
    {
        var scenario = new SplittingCluster();
        scenario.StartPlannedReshapes();
        var cluster = scenario.Cluster;

        scenario.RoutedShardIds.Should().Equal([1UL], "the new shards have no data yet");
        cluster.Shard(2).Range.Should().Be(new KeyRange(0, ulong.MaxValue / 2));
        cluster.Shard(3).Range.Should().Be(new KeyRange((ulong.MaxValue / 2) + 1, ulong.MaxValue));
        cluster.Shard(2).Replicas[0].Should().NotBe(cluster.Shard(3).Replicas[0], "the new shards must have different leaders");
        var assignment = cluster.GetAssignments(1).EnumerateArray().Single(item => item.GetProperty("shard_info").GetProperty("shard_id").GetUInt64() == 2);
        assignment.GetProperty("shard_info").GetProperty("origins").EnumerateArray().Select(originId => originId.GetUInt64()).Should().Equal(1UL);
        assignment.GetProperty("bootstrap").GetBoolean().Should().BeTrue();

        scenario.SendAllHeartbeats();
        scenario.Reshape!.Phase.Should().Be(ReshapePhase.Copying, "no worker reports that the new shards have caught up");
        cluster.Shard(1).Epoch.Should().Be(1);

        scenario.CatchUp();
        scenario.Reshape!.Phase.Should().Be(ReshapePhase.Sealing);
        cluster.Shard(1).Should().Match<Shard>(shard => shard.Sealed && shard.Epoch == 2);
        scenario.RoutedShardIds.Should().Equal(1UL);
        cluster.GetAssignmentsJson(1).Should().Contain("\"sealed\":true");

        scenario.GetSealedEpoch = _ => 1;
        scenario.SendAllHeartbeats();
        scenario.SendAllHeartbeats();
        scenario.Reshape!.Phase.Should().Be(ReshapePhase.Sealing, "a seal at an older epoch does not count");
        cluster.Shard(1).Published.Should().BeNull("the leader has reported the new epoch, so gateways no longer get the older membership");

        scenario.GetSealedEpoch = origin => origin.Epoch;
        scenario.SendAllHeartbeats();
        scenario.Reshape.Should().BeNull();
        scenario.RoutedShardIds.Should().Equal(2UL, 3UL);
        scenario.SendAllHeartbeats();
        cluster.Current.Shards.Keys.Should().NotContain(1UL, "all replicas have reported the epoch that retired the old shard");
        cluster.Current.NextShardId.Should().Be(4, "shard ids are never reused");
        cluster.Current.History.Entries.Select(entry => entry.Text.ToString()).Should()
            .Contain("split of shard 1 into 2 and 3 begun: shard 1 holds 5000 vectors, but the limit is 1000")
            .And.ContainMatch("split of shard 1 into 2 and 3 completed after * s: the new shards have all its data and serve its keys");
    }

    [Fact]
    public void SealedEpoch_IsPublishedOnlyAfterTheLeaderReportsIt()
    {
        var scenario = new SplittingCluster();
        scenario.StartPlannedReshapes();
        scenario.AreNewShardsCaughtUp = true;
        scenario.SilentWorkerIds.Add(scenario.Cluster.Shard(1).LeaderId);
        scenario.SendAllHeartbeats();
        scenario.SilentWorkerIds.Clear();
        scenario.SendAllHeartbeats();

        scenario.Cluster.Shard(1).Sealed.Should().BeTrue();
        var (epoch, routeEpoch) = (scenario.Cluster.Shard(1).Epoch, scenario.Cluster.Shard(1).RouteEpoch);
        scenario.SendAllHeartbeats();

        (epoch, routeEpoch).Should().Be((2, 1));
        scenario.Cluster.Shard(1).RouteEpoch.Should().Be(2);
    }

    [Fact]
    public void Split_WorkerLacksTheCapability_IsRefusedAndNamesTheWorker()
    {
        var scenario = new SplittingCluster(capability: "write");
        scenario.SendAllHeartbeats();

        scenario.PlanReshapes().Should().BeEmpty();
        var outcome = scenario.Cluster.Apply(new StartReshapes([new ReshapeStart(ReshapeKind.Split, [1], [1], 1, CodedMessage.FromText("because"))]));

        outcome.Reason.Should().Be(RejectionReason.Outdated);
        outcome.Message.Should().Be("worker 1, which holds shard 1, cannot split shards: it does not announce the capability 'split'");
    }

    [Fact]
    public void Split_WorkersLackTheFullSnapshotsCapability_IsNotPlannedAndIsRefused()
    {
        var scenario = new SplittingCluster();
        scenario.Cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        scenario.SendAllHeartbeats();

        const string expectedReason = "worker 1, which holds shard 1, cannot split shards: it does not announce the capability 'full_snapshots'";
        scenario.PlanReshapes().Should().BeEmpty();
        MovePlan.CreateForNextMoves(scenario.Cluster.Current).Describe(scenario.Cluster.Current).Should().Contain($"A split of shard 1 is waiting: {expectedReason}.");
        var outcome = scenario.Cluster.Apply(new StartReshapes([new ReshapeStart(ReshapeKind.Split, [1], [1], 1, CodedMessage.FromText("because"))]));

        outcome.Message.Should().Be(expectedReason);
    }

    [Fact]
    public void Split_OfAShardWithAReplicaThatMightBeEmpty_IsRefused()
    {
        var scenario = new SplittingCluster();
        scenario.Cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        for (var number = 1; number <= 3; number++)
        {
            scenario.Cluster.Register(number, "", WorkerCapability.FullSnapshots, WorkerCapability.Split);
        }

        scenario.SendAllHeartbeats();
        scenario.SendAllHeartbeats();
        scenario.PlanReshapes().Should().ContainSingle();
        scenario.Cluster.SetReasons(1, CopyReason.Gap, 2);

        var outcome = scenario.Cluster.Apply(new StartReshapes([new ReshapeStart(ReshapeKind.Split, [1], [1], 1, CodedMessage.FromText("because"))]));
        scenario.PlanReshapes().Should().BeEmpty();
        outcome.Message.ToString().Should()
            .StartWith("the replica on worker 2 is not known to hold all vectors of shard 1");
    }

    [Fact]
    public void Split_WithDefaultSettingsOrWhilePaused_IsNotPlanned()
    {
        var disabled = new SplittingCluster(settings: new ClusterSettings { ShardsPerCollection = 1 });
        disabled.SendAllHeartbeats();
        disabled.PlanReshapes().Should().BeEmpty();

        var paused = new SplittingCluster();
        paused.SendAllHeartbeats();
        paused.PlanReshapes().Should().ContainSingle();
        paused.Cluster.Apply(new PauseScheduling(SchedulingKind.Split, "not now"));
        paused.PlanReshapes().Should().BeEmpty();
    }

    [Fact]
    public void Split_WhoseWorkerDies_IsAbandonedAndTheShardKeepsServing()
    {
        var scenario = new SplittingCluster();
        scenario.StartPlannedReshapes();
        scenario.CatchUp();
        scenario.Cluster.Shard(1).Sealed.Should().BeTrue();

        scenario.SilentWorkerIds.Add(3);
        scenario.Cluster.MarkDown(3);
        scenario.SendAllHeartbeats();
        ReshapeReview.FindReshapesToAbort(scenario.Cluster.Current, scenario.Cluster.UnixMs).Should().Equal(1UL);
        scenario.Cluster.Apply(new ReviewReshapes([1]));

        scenario.Reshape.Should().BeNull();
        scenario.RoutedShardIds.Should().Equal(1UL);
        scenario.Cluster.GetAssignmentsJson(1).Should().Contain("\"origins\":[1]", "a worker that has not yet seen the new shards still needs to know their origin");
        scenario.Cluster.Shard(1).Should().Match<Shard>(shard => !shard.Sealed && shard.Epoch == 3 && shard.ReshapeId == 0);
        scenario.SendAllHeartbeats();
        scenario.Cluster.Current.Shards.Keys.Should().Equal([1UL], "the new shards are removed from their workers");
        scenario.SilentWorkerIds.Clear();
        scenario.SendAllHeartbeats();
        scenario.PlanReshapes().Should().BeEmpty("a failed split is not retried immediately");
        scenario.Cluster.UnixMs += ReshapeRule.FailureCooldownMs;
        scenario.SendAllHeartbeats();
        scenario.PlanReshapes().Should().ContainSingle();
    }

    [Fact]
    public void Split_WithoutProgress_IsAbandonedAtItsDeadline()
    {
        var scenario = new SplittingCluster();
        scenario.StartPlannedReshapes();
        var deadline = scenario.Reshape!.DeadlineUnixMs;
        ReshapeReview.FindReshapesToAbort(scenario.Cluster.Current, deadline - 1).Should().BeEmpty();
        ReshapeReview.FindReshapesToAbort(scenario.Cluster.Current, deadline).Should().Equal(1UL);
    }

    [Fact]
    public void DeleteCollection_DuringASplit_AlsoDeletesTheNewShards()
    {
        var scenario = new SplittingCluster();
        scenario.StartPlannedReshapes();
        scenario.SendAllHeartbeats();

        scenario.Cluster.DeleteCollection("docs").IsAccepted.Should().BeTrue();
        scenario.SendAllHeartbeats();

        scenario.Reshape.Should().BeNull();
        scenario.Cluster.Current.Shards.Should().BeEmpty();
    }

    [Fact]
    public void Merge_OfNeighboursThatShrank_JoinsTheirKeyRanges()
    {
        var scenario = new SplittingCluster();
        scenario.StartPlannedReshapes();
        scenario.FinishReshape();
        scenario.Cluster.Apply(new UpdateSettings([new SettingValue("merge_vectors", 300)], "test"));
        scenario.GetVectorCount = _ => 400;
        scenario.SendAllHeartbeats();
        scenario.PlanReshapes().Should().BeEmpty("the two shards together are above the limit");
        scenario.GetVectorCount = _ => 100;

        scenario.StartPlannedReshapes();
        scenario.FinishReshape();

        scenario.RoutedShardIds.Should().Equal(4UL);
        scenario.Cluster.Shard(4).Range.Should().Be(new KeyRange(0, ulong.MaxValue));
        scenario.SendAllHeartbeats();
        scenario.Cluster.Current.Shards.Keys.Should().Equal(4UL);
        scenario.PlanReshapes().Should().BeEmpty("a collection never shrinks below its initial number of shards");
    }

    [Fact]
    public void Split_InProgress_BlocksMovesAndAppearsInTheShardExplanations()
    {
        var scenario = new SplittingCluster();
        scenario.StartPlannedReshapes();
        scenario.SendAllHeartbeats();

        MovePlanner.PlanAll(scenario.Cluster.Current).Should().BeEmpty();

        // A new shard "follows" the old shard once it has caught up with the old shard's data.
        ShardExplainer.Explain(scenario.Cluster.Current, scenario.Cluster.Shard(1)).Sentences.Should()
            .Contain("The copying phase started 5 s ago and is waiting: the leader of shard 2, worker 1, has yet to report that it follows shard 1.")
            .And.Contain("The shard keeps serving in the meantime.");
        ShardExplainer.Explain(scenario.Cluster.Current, scenario.Cluster.Shard(3)).Sentences.Should()
            .Contain("It gets no requests in the meantime.");
    }
}
