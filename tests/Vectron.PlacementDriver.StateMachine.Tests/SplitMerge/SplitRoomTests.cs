using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>A split needs room on the disks, and in the list of the search-only workers.</summary>
public sealed class SplitRoomTests
{
    private readonly SplittingCluster scenario = new(settings: new ClusterSettings { ShardsPerCollection = 1 });

    private TestCluster Cluster => scenario.Cluster;

    [Theory]
    [InlineData(38, null, true)]
    [InlineData(40, null, false)]
    [InlineData(40, true, true)]
    public void Request_IsRefusedByTheEstimate_UnlessItIsForced(int usedPercent, bool? isForced, bool isAccepted)
    {
        // The vectors' own bytes are a tenth of each disk.
        var diskBytes = 10 * ReplicaSize.GetReportedBytes(Cluster.Current, Cluster.Shard(1));
        for (var number = 1; number <= 3; number++)
        {
            var registration = TestCluster.Registration(number, "", WorkerCapability.Split);
            Cluster.Apply(registration with { Resources = new(4, MemoryBytes: 0, diskBytes) });
        }

        scenario.DiskPercent = usedPercent;
        scenario.SendAllHeartbeats();

        var outcome = Cluster.Apply(new SplitCollection("docs", 2, SkipsBackup: true) { IsForced = isForced });

        outcome.Message.Code.Should().Be(isAccepted ? null : MessageCode.DisksMayBeTooFullToSplit);
    }

    [Fact]
    public void Request_IsRefused_IfASearchOnlyWorkerCouldNotReadItsList()
    {
        Cluster.SendHeartbeat(Cluster.Register(4, "", WorkerCapability.SearchOnly).Id);
        Shard[] origins = [Cluster.Shard(1)];

        SplitRoom.FindShortageOfRequest(Cluster.Current, origins, 4_096, isForced: true).Should().BeNull();
        SplitRoom.FindShortageOfRequest(Cluster.Current, origins, 12_000, isForced: true)!.Code
            .Should().Be(MessageCode.SplitOverfillsSearchList);
    }
}
