using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

public sealed class SingleReplicaTests
{
    [Fact]
    public void Balancing_AtFactorOne_RaisesNoErrorAboutAMajority()
    {
        var fleet = new Fleet("a");
        fleet.Cluster.Apply(new UpdateSettings(
            [new("replication_factor", 1), new("shards_per_collection", 6), new("newcomer_wait_ms", 0)]));
        fleet.CreateCollection();
        var hasHadTwoReplicas = false;
        fleet.Cluster.OnApplied = state =>
        {
            hasHadTwoReplicas |= state.Shards.Values.Any(shard => shard.Replicas.Length == 2);
            state.GetFinding("shards-at-risk").Should().BeNull();
            state.GetFinding("shards-no-majority").Should().BeNull();
        };

        fleet.AddWorkers("a a");
        fleet.Workers.RunUntil(() => fleet.Cluster.Worker(1).Shards.Count == 2 && fleet.State.MovingShards.IsEmpty);

        hasHadTwoReplicas.Should().BeTrue();
    }
}
