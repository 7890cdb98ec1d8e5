using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Workers 1 to 3 hold two shards, of 30 GiB and 1 GiB of vectors, on disks of 100 GiB.</summary>
public sealed class DiskEstimateTests
{
    private const long GiB = 1L << 30;

    // The test cluster's vectors have 16 bytes.
    private const long VectorsPerGiB = GiB / 16;

    private readonly PlacementSnapshot state;

    public DiskEstimateTests()
    {
        var settings = MoveTestCluster.Settings with { ShardsPerCollection = 2 };
        var (cluster, _) = MoveTestCluster.CreateWithRejoin(3, settings);
        cluster.SendHeartbeat(cluster.Register(4, "", MoveTestCluster.Rejoin).Id);
        ShardLoad[] loads = [new(1, 30 * VectorsPerGiB, 0), new(2, VectorsPerGiB, 0)];
        state = WithDisk(WithDisk(WithDisk(cluster.Current, 1, 62, loads), 2, 80, loads), 3, 93, loads);
    }

    [Fact]
    public void Estimate_IsTheBytesTimesTheLowestRatio()
    {
        var disks = new DiskEstimator(state);

        disks.GetSize(state.Shards[1]).Should().Be(new ReplicaSize(30 * GiB, 60 * GiB));
        disks.GetMilliPercent(state.Workers[3], state.Shards[2]).Should().Be(2_000);
    }

    [Fact]
    public void Estimate_WithoutCounts_IsAnEqualShare()
    {
        var uncounted = WithDisk(WithDisk(WithDisk(state, 1, 62), 2, 80), 3, 93);

        new DiskEstimator(uncounted).GetSize(state.Shards[2]).Should().Be(new ReplicaSize(0, 31 * GiB));
    }

    [Theory]
    [InlineData(MoveKind.Rebalance, 39, 0, true)]
    [InlineData(MoveKind.Rebalance, 40, 0, false)]
    [InlineData(MoveKind.Drain, 40, 10, false)]
    [InlineData(MoveKind.Drain, 40, 0, true)]
    [InlineData(MoveKind.FillUp, 40, 10, true)]
    public void SingleMove_IsRefusedByTheEstimate_OnlyIfItWouldOverflowTheDisk(
        MoveKind kind, int usedPercent, long heldGiB, bool isAllowed)
    {
        var withTarget = WithDisk(state, 4, usedPercent, new ShardLoad(2, heldGiB * VectorsPerGiB, 0));
        var context = new MovePlanning(withTarget, enforcesMoveLimits: true).Context;

        var verdict = new DiskSpaceDecider().Evaluate(new(context, withTarget.Workers[4], state.Shards[1], kind, 3));

        verdict.Should().Be(isAllowed ? Verdict.Yes : Verdict.No);
    }

    [Fact]
    public void Estimate_ShowsAGrowth_ThatOnlyOneWorkerHasReportedYet()
    {
        ShardLoad[] old = [new(1, 1_000, 0), new(2, 1_000, 0)];
        var lagging = WithDisk(WithDisk(state, 1, 5, old), 2, 5, old);

        new DiskEstimator(lagging).GetMilliPercent(state.Workers[3], state.Shards[1]).Should().Be(90_000);
    }

    [Fact]
    public void SecondMove_WaitsForTheFirst_IfTheirEstimatesDoNotFitTogether()
    {
        var planning = new MovePlanning(WithDisk(state, 4, usedPercent: 24), enforcesMoveLimits: true);
        planning.Context.InFlight.Add(state.Shards[1], MoveKind.Drain, sourceId: 3, targetId: 4);

        planning.Evaluate(planning.Snapshot.Workers[4], state.Shards[2], MoveKind.Drain, sourceId: 3)
            .Should().Be(Verdict.Throttle);
    }

    [Theory]
    [InlineData(Level14.ClaimedDisks, 1)]
    [InlineData(Level14.ClaimedDisks - 1, 5)]
    public void ClaimedDisk_CountsAsTypicalForShares(int level, ulong ratio)
    {
        var claiming = state.Workers[4] with { Resources = new(4, MemoryBytes: 0, 500 * GiB) };
        Worker[] workers = [state.Workers[1], claiming];

        var getCapacity = WorkerCapacity.ChooseCapacityFunction([.. workers], workers, level);

        (getCapacity(claiming) / getCapacity(workers[0])).Should().Be(ratio);
    }

    private static PlacementSnapshot WithDisk(
        PlacementSnapshot state, ulong workerId, int usedPercent, params ShardLoad[] loads)
    {
        var worker = state.Workers[workerId] with
        {
            Resources = new(4, MemoryBytes: 0, 100 * GiB),
            Load = WorkerLoad.None with { DiskMilliPercent = usedPercent * 1_000 },
            ShardLoads = [.. loads],
        };
        return state with { Workers = state.Workers.SetItem(workerId, worker) };
    }
}
