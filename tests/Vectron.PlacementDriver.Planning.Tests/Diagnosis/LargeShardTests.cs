using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Tests the finding about shards that should be split.</summary>
public sealed class LargeShardTests
{
    private const string Check = "shards-large";

    [Theory]
    [InlineData(1, 100_000, 2)]
    [InlineData(1, 100_001, 4)]
    [InlineData(3, 700_000, 48)]
    [InlineData(3, ShardLoad.MaxVectors, 4_095)]
    public void LargeShard_IsNamed_WithAMultipleOfTheNumberOfShards(int shardCount, long vectors, int advisedCount)
    {
        var fleet = CreateFleet(shardCount, WorkerCapability.Split);
        var largeId = fleet.Shards.Last().Id;

        Report(fleet, (_, shardId) => shardId == largeId ? vectors : 5);

        var finding = fleet.State.GetFinding(Check)!;
        finding.Problem.Should().StartWith($"shard {largeId} of collection 'docs' holds {vectors} vectors (");
        finding.ShardIds.Should().Equal(largeId);
        finding.DegradesCluster.Should().BeFalse();
        finding.Advice.Should().Be($"run 'vectron-pd collections split docs --shards {advisedCount} --wait'");
    }

    [Fact]
    public void ShardBelowTheLimit_IsNotNamed_EvenIfOneReplicaSaysOtherwise()
    {
        var fleet = CreateFleet(1);

        Report(fleet, (workerId, _) => workerId == 1 ? 5_000_000 : 99_999);

        fleet.State.GetFinding(Check).Should().BeNull();
    }

    [Fact]
    public void HigherLimitForSplits_RaisesTheLimitOfTheFinding()
    {
        var state = Report(CreateFleet(1), (_, _) => 300_000);

        WithLimit(300_001).GetFinding(Check).Should().BeNull();
        WithLimit(300_000).GetFinding(Check)!.Advice.Should().Contain("--shards 2 ");

        PlacementSnapshot WithLimit(long limit) =>
            state with { Settings = state.Settings with { SplitVectors = limit } };
    }

    [Fact]
    public void Collections_GetOneFindingEach_LargestFirst_AndTheirNamesStayText()
    {
        var fleet = CreateFleet(2).CreateCollection("a $b");

        Report(fleet, (_, shardId) => fleet.State.Shards[shardId].Collection == "docs" ? 100_000 : 200_000);

        var findings = HealthReport.Of(fleet.State).Findings.Where(finding => finding.CheckName == Check).ToArray();
        findings.SelectMany(finding => finding.Commands).Should().Equal(
            "vectron-pd collections split \"a \\$b\" --shards 8 --wait",
            "vectron-pd collections split docs --shards 4 --wait");
        findings[0].Problem.Should().EndWith("2 of its shards hold 100000 or more");
        findings[0].Advice.Should().StartWith("load its vectors into a new collection with 8 shards");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void CollectionWhoseShardsCannotDouble_GetsNoCommand()
    {
        var state = Report(CreateFleet(2_049, WorkerCapability.Split), (_, _) => 100_000);

        state.GetFinding(Check)!.Commands.Should().BeEmpty();
    }

    private static Fleet CreateFleet(int shardCount, params string[] capabilities)
    {
        var fleet = new Fleet("a a a");
        fleet.Workers.Capabilities = capabilities;
        fleet.StartWorkers(1, 2, 3);
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", shardCount)]));
        return fleet.CreateCollection();
    }

    private static PlacementSnapshot Report(Fleet fleet, Func<ulong, ulong, long> countVectors)
    {
        fleet.Workers.ShardLoadProvider = (id, shardId) => new ShardLoad(shardId, countVectors(id, shardId), 0);
        foreach (var id in fleet.State.Workers.Keys)
        {
            fleet.Workers.SendHeartbeat(id);
        }

        return fleet.State;
    }
}
