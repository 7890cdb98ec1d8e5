using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>A worker announces has_data whenever its data directory is not empty at its start.</summary>
public sealed class MissingDataTests
{
    private const int LastLevelThatOnlyReports = Level12.GuardedDisks - 1;

    [Theory]
    [InlineData(LastLevelThatOnlyReports, true)]
    [InlineData(Level10.MissingData, true)]
    [InlineData(Level10.MissingData - 1, null)]
    public void Registration_WithoutHasData_IsAcceptedAndRecorded(int featureLevel, bool? isRecorded)
    {
        var cluster = StartWithData(new Fleet("a a a", featureLevel)).Cluster;

        cluster.Register(1, "a").Should().Be(CommandOutcome.Accepted(1));

        var stored = SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(cluster.Current)));
        stored.Workers[1].ReturnedWithoutData.Should().Be(isRecorded);
    }

    [Fact]
    public void Record_OutlastsRestartsWithHasData_UntilAReplicaNamesALeader()
    {
        var cluster = StartWithData(new Fleet("a a a", LastLevelThatOnlyReports)).Cluster;
        cluster.Register(1, "a");
        cluster.SendHeartbeat(1);

        cluster.Register(1, "a", WorkerCapability.HasData);
        cluster.SendHeartbeat(1, (Shard: 1, Leader: 0));
        cluster.SendHeartbeat(2, (Shard: 1, Leader: 2));
        cluster.Worker(1).ReturnedWithoutData.Should().BeTrue();

        cluster.SendHeartbeat(1, (Shard: 1, Leader: 2));
        cluster.Worker(1).ReturnedWithoutData.Should().BeNull();
    }

    [Fact]
    public void Registration_OfAWorkerThatNeverAnnouncedHasData_IsNotRecorded()
    {
        var cluster = new Fleet("a a a").CreateCollection().Cluster;

        cluster.Register(1, "a");

        cluster.Worker(1).ReturnedWithoutData.Should().BeNull();
    }

    [Fact]
    public void Registration_WithUnwrittenReplicas_IsNotRecorded()
    {
        var fleet = new Fleet("a a a");
        fleet.Workers.HasWriteTraffic = false;

        StartWithData(fleet).Cluster.Register(1, "a");

        fleet.Cluster.Worker(1).ReturnedWithoutData.Should().BeNull();
    }

    [Fact]
    public void Registration_AfterTheCollectionWasDeleted_IsNotRecorded()
    {
        var cluster = StartWithData(new Fleet("a a a")).Cluster;
        cluster.DeleteCollection("docs");

        cluster.Register(1, "a");

        cluster.Worker(1).ReturnedWithoutData.Should().BeNull();
    }

    [Fact]
    public void Finding_EndsWithTheWorkersLastWrittenReplica()
    {
        var cluster = StartWithData(new Fleet("a a a")).Cluster;
        cluster.Register(1, "a");

        cluster.DeleteCollection("docs");
        cluster.CreateCollection("docs");

        cluster.Current.GetFinding("worker-data-missing").Should().BeNull();
    }

    /// <summary>Creates a collection, and restarts worker 1 on its used disk.</summary>
    internal static Fleet StartWithData(Fleet fleet)
    {
        fleet.CreateCollection();
        fleet.Workers.Capabilities = [.. fleet.Workers.Capabilities, WorkerCapability.HasData];
        fleet.StartWorkers(1);
        fleet.Workers.Capabilities = fleet.Workers.Capabilities[..^1];
        fleet.RunMinutes(1);
        return fleet;
    }
}
