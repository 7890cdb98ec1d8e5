using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Restoring;

/// <summary>After a restart of all nodes, the next shard id is none that a lost state has given out.</summary>
public sealed class RestartSkipTests
{
    private const ulong FirstId = 7001;
    private const ulong Shortest = 1 << 17;
    private const ulong Longest = 1 << 20;

    [Fact]
    public void Creation_SkipsOnce_EvenIfTwoEntriesAskForIt()
    {
        var cluster = StartCluster();
        var skip = new SkipIdsAfterRestart(FirstId + 1);

        ApplyInOneEntry(cluster, skip, Creation("a"), Creation("b"));
        ApplyInOneEntry(cluster, skip, Creation("c"));

        var id = GetId(cluster, "a");
        (id - (FirstId + 1)).Should().BeInRange(Shortest, Longest - 1);
        cluster.Current.Shards.Keys.Should().Equal(FirstId, id, id + 1, id + 2);
        cluster.Current.SkippedShardIds.Should().Equal(new IdRange(1, FirstId), new IdRange(FirstId + 1, id));
        cluster.Current.NextWorkerId.Should().Be(4);
        cluster.Current.FirstDay.Should().NotBeNull();
    }

    [Fact]
    public void RepeatedResets_ToOneState_GiveDifferentIds()
    {
        var cluster = StartCluster();
        var olderState = cluster.Current;

        var ids = Enumerable.Range(0, 50).Select(_ =>
        {
            cluster.Machine.Restore(olderState);
            return CreateAfterRestart(cluster, "tenant");
        });

        ids.ToArray().Should().OnlyHaveUniqueItems();
    }

    [Fact]
    public void Split_SkipsToo()
    {
        var scenario = new SplittingCluster();
        var cluster = scenario.Cluster;
        scenario.SendAllHeartbeats();

        ApplyInOneEntry(
            cluster, new SkipIdsAfterRestart(cluster.Current.NextShardId), new StartReshapes(scenario.PlanReshapes()));

        cluster.Current.Shards.Keys.Skip(1).Should().HaveCount(2).And.OnlyContain(id => id > Shortest);
    }

    [Fact]
    public void CommandsThatGiveOutShardIds_SaySo() =>
        new Command[] { Creation("a"), new StartReshapes([]), new ReplaceUnledShards([]) }
            .Should().OnlyContain(command => command.MayCreateShards());

    [Fact]
    public void RefusedCreation_SkipsNothing_SoWorkersStillFreezeTheCluster()
    {
        var cluster = StartCluster();

        var outcomes = cluster.Apply([Propose(new SkipIdsAfterRestart(FirstId + 1)), Propose(Creation("kept"))]);
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [FirstId + 1] });
        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [FirstId + 1] });

        outcomes[1].Reason.Should().Be(RejectionReason.AlreadyExists);
        cluster.Current.NextShardId.Should().Be(FirstId + 1);
        cluster.Current.Freeze.Should().NotBeNull();
    }

    [Fact]
    public void WorkerWithASkippedShard_GetsNoList_AndTheAdviceNamesAReset()
    {
        var cluster = StartCluster();
        CreateAfterRestart(cluster, "new");

        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [FirstId, FirstId + 1] });

        cluster.Worker(1).AreAssignmentsWithheld.Should().BeTrue();
        HealthReport.Of(cluster.Current).Findings.Should().ContainSingle(finding => finding.CheckName == "worker-disk")
            .Which.Advice.Should().Contain("if the nodes were reset to older data");
    }

    [Fact]
    public void EmptyCluster_SkipsNothing_AndStillAcceptsARestore()
    {
        var cluster = RestoreSteps.CreateCluster();

        cluster.Apply([Propose(new SkipIdsAfterRestart(1)), Propose(Creation("early"))]);

        var backup = StartCluster().Current with { Identity = RestoreSteps.NewIdentity };
        cluster.Restore(backup).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void BelowItsLevel_NothingIsSkipped()
    {
        var cluster = StartCluster(featureLevel: Level13.RestartIdSkips - 1);

        new SkipIdsAfterRestart(FirstId + 1).CheckFeatureLevel(cluster.Current).Should().NotBeNull();
        CreateAfterRestart(cluster, "next").Should().Be(FirstId + 1);
    }

    [Fact]
    public void ThousandRestarts_FromTheHighestFirstId_SkipInFull_AndStayBelow2To31()
    {
        var cluster = StartCluster(FirstShardIdRule.Limit - 1);

        var ids = Enumerable.Range(0, 1000).Select(number => CreateAfterRestart(cluster, $"c{number}")).ToArray();

        ids[^1].Should().BeLessThan(1UL << 31);
        ids.Zip(ids[1..], (earlier, later) => later - earlier).Should().OnlyContain(step => step > Shortest);
        var skipped = cluster.Current.SkippedShardIds;
        skipped.Should().HaveCount(1001);
        ids.Should().OnlyContain(id => !IdRange.Contains(skipped, id) && IdRange.Contains(skipped, id - 1));
    }

    [Theory]
    [InlineData(int.MaxValue - 1_000_000, true)]
    [InlineData(int.MaxValue - 10, false)]
    [InlineData(uint.MaxValue, false)]
    public void Skip_NearTheEndOfTheIds_NeverPasses2To31(ulong nextId, bool skips)
    {
        var cluster = StartCluster();
        cluster.Machine.Restore(cluster.Current with { NextShardId = nextId });

        var id = CreateAfterRestart(cluster, "late");

        (id > nextId).Should().Be(skips);
        id.Should().BeLessThanOrEqualTo(Math.Max(nextId, int.MaxValue));
    }

    private static TestCluster StartCluster(ulong firstId = FirstId, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 1 }, featureLevel);
        cluster.Apply(Creation("kept") with { FirstShardId = firstId }).IsAccepted.Should().BeTrue();
        return cluster;
    }

    private static ulong CreateAfterRestart(TestCluster cluster, string name)
    {
        cluster.UnixMs++;
        ApplyInOneEntry(cluster, new SkipIdsAfterRestart(cluster.Current.NextShardId), Creation(name));
        return GetId(cluster, name);
    }

    private static void ApplyInOneEntry(TestCluster cluster, params Command[] commands)
    {
        foreach (var outcome in cluster.Apply([.. commands.Select(Propose)]))
        {
            outcome.IsAccepted.Should().BeTrue(outcome.Message);
        }
    }

    private static Proposal Propose(Command command) => new(Guid.Empty, command);

    private static CreateCollection Creation(string name) => new(name, 4, Distance.Cosine);

    private static ulong GetId(TestCluster cluster, string name) =>
        cluster.Current.Collections[name].Routes.ShardIds.Single();
}
