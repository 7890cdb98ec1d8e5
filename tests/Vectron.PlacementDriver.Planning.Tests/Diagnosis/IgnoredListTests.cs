using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>The warning about a worker that keeps running a shard at an old epoch.</summary>
public sealed class IgnoredListTests
{
    private const string Check = "worker-ignores-lists";
    private const ulong ListEpoch = 5;

    [Fact]
    public void OldEpoch_IsReportedAfterTwoMinutes_UntilTheWorkerAdoptsItsList()
    {
        var fixture = CreateFixture();

        Repeat(fixture, AtEpoch(1), forMs: 119_000);
        fixture.State.GetFinding(Check).Should().BeNull();
        fixture.IsSteady(AtEpoch(1)).Should().BeTrue();

        Repeat(fixture, AtEpoch(1), forMs: 1_000);
        fixture.State.GetFindingsText(Check).Should().Match("worker 3 * shard 1 at epoch 1 instead of 5*freeze leave*");

        fixture.IsSteady(AtEpoch(ListEpoch)).Should().BeFalse();
        fixture.Cluster.Apply(AtEpoch(ListEpoch));
        fixture.State.GetFinding(Check).Should().BeNull();
    }

    [Fact]
    public void UnknownEpoch_IsNotRecorded() => ShouldRecordNothing(CreateFixture(), AtEpoch(0));

    [Fact]
    public void StoppedShard_IsNotRecorded() =>
        ShouldRecordNothing(CreateFixture(), AtEpoch(1) with { RunningShards = [] });

    [Fact]
    public void WorkerWhoseListIsWithheld_IsNotRecorded() =>
        ShouldRecordNothing(CreateFixture(), AtEpoch(1) with { RunningShards = [1, 99] });

    [Fact]
    public void EarlierLevel_RecordsNothing() =>
        ShouldRecordNothing(CreateFixture(Level8.IgnoredLists - 1), AtEpoch(1));

    [Fact]
    public void Freeze_EndsTheFinding()
    {
        var fixture = CreateFixture();
        Repeat(fixture, AtEpoch(1));

        fixture.Cluster.Apply(new DeclareRestore(""));

        fixture.State.GetFinding(Check).Should().BeNull();
        ShouldRecordNothing(fixture, AtEpoch(1));
    }

    [Fact]
    public void NewerEpochOrSilence_RestartsTheTime()
    {
        var fixture = CreateFixture();
        Repeat(fixture, AtEpoch(1));

        Repeat(fixture, AtEpoch(2), forMs: 100_000);
        fixture.State.GetFinding(Check).Should().BeNull();

        fixture.Cluster.MarkUnhealthy(3);
        fixture.Cluster.Apply(AtEpoch(2));
        fixture.State.GetFinding(Check).Should().BeNull();
    }

    private static LagFixture CreateFixture(int featureLevel = FeatureLevels.Newest)
    {
        var fixture = new LagFixture(featureLevel);
        fixture.Cluster.SetShard(fixture.Shard with { Epoch = ListEpoch });
        return fixture;
    }

    private static RecordHeartbeat AtEpoch(ulong epoch) =>
        MoveScenario.CreateHeartbeat(worker: 3, epoch, index: 500, leader: 2);

    private static void Repeat(LagFixture fixture, RecordHeartbeat heartbeat, long forMs = 120_000)
    {
        fixture.Cluster.Apply(heartbeat);
        fixture.Cluster.UnixMs += forMs;
        fixture.Cluster.Apply(heartbeat);
    }

    private static void ShouldRecordNothing(LagFixture fixture, RecordHeartbeat heartbeat)
    {
        Repeat(fixture, heartbeat);
        fixture.Cluster.Worker(3).OutdatedEpoch.Should().BeNull();
    }
}
