using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Feeds invalid states to the invariant checker that the scenarios rely on, and verifies that each one is reported.
/// </summary>
public sealed class StateInvariantsTests
{
    private readonly StateInvariants invariants = new();
    private readonly PlacementSnapshot state = CreateStateWithOneShard();

    public StateInvariantsTests() => invariants.Check(PlacementSnapshot.Empty, state).Should().BeNull();

    [Fact]
    public void Check_CounterDecreases_IsReported()
    {
        CheckTransitionTo(state with { AssignmentsEpoch = state.AssignmentsEpoch - 1 }).Should().StartWith("a counter decreased");
        CheckTransitionTo(state with { NextShardId = state.NextShardId - 1 }).Should().StartWith("a counter decreased");
        CheckTransitionTo(state with { NextWorkerId = state.NextWorkerId - 1 }).Should().StartWith("a counter decreased");
    }

    [Fact]
    public void Check_ShardEpochDecreases_IsReported()
    {
        CheckTransitionTo(WithChangedShard(shard => shard with { Epoch = 5 })).Should().BeNull();

        CheckTransitionTo(WithChangedShard(shard => shard with { Epoch = 4 })).Should().Be("the epoch of shard 1 decreased from 5 to 4");
    }

    [Fact]
    public void Check_MembersChangeWithoutANewEpoch_IsReported() =>
        CheckTransitionTo(WithChangedShard(shard => shard with { Replicas = [1] })).Should().StartWith("shard 1 has [1] at epoch 1, but earlier had [");

    [Fact]
    public void Check_ShardIdReused_IsReported()
    {
        var shard = state.Shards[1];

        CheckTransitionTo(state with { Shards = state.Shards.SetItem(1, shard with { Collection = "other", Epoch = 2 }) }).Should()
            .Be("shard 1 of 'docs' now belongs to 'other'");
        new StateInvariants().Check(state, WithReusedShardId()).Should().BeNull("a new checker does not know which ids were used");
        CheckTransitionTo(WithReusedShardId()).Should().Be("shard id 3 was already used");

        // Ids 1 to 16 were already allocated, but only shard 1 still exists. So a new shard with id 3 reuses an id.
        PlacementSnapshot WithReusedShardId() => state with { Shards = state.Shards.SetItem(3, shard with { Id = 3 }) };
    }

    private string? CheckTransitionTo(PlacementSnapshot after) => invariants.Check(state, after);

    private PlacementSnapshot WithChangedShard(Func<Shard, Shard> change) => state with { Shards = state.Shards.SetItem(1, change(state.Shards[1])) };

    private static PlacementSnapshot CreateStateWithOneShard()
    {
        var timeline = new Timeline(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
        using var driver = new VirtualDriver(timeline, ClusterSettings.Default with { ShardsPerCollection = 1 });
        for (var number = 1; number <= 3; number++)
        {
            driver.Call(new RegisterWorkerRequest { GrpcAddress = $"w{number}:1", RaftAddress = $"w{number}:2" });
            driver.Call(new HeartbeatRequest { WorkerId = $"{number}" });
        }

        driver.Apply(new CreateCollection("docs", 4, Distance.Cosine) { FirstShardId = 1 });
        return driver.Current with { NextShardId = 17 };
    }
}
