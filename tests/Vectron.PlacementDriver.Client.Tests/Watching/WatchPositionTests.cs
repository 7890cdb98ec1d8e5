using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Tests.Watching;

public sealed class WatchPositionTests
{
    [Fact]
    public void Request_AfterSnapshotAndChanges_ResumesFromTheLastRevision()
    {
        var position = new WatchPosition(new WatchRequest { Collection = "docs" });

        position.TryAdvance(CreateSnapshotMessage(5, isFirst: true, isLast: false)).Should().BeTrue();
        position.TryAdvance(CreateSnapshotMessage(5, isFirst: false, isLast: true)).Should().BeTrue();
        position.TryAdvance(CreateChangesMessage(5, 7)).Should().BeTrue();
        position.TryAdvance(CreateProgressMessage(9)).Should().BeTrue();
        position.TryAdvance(CreateChangesMessage(9, 10)).Should().BeTrue();

        position.Request.Should().Be(new WatchRequest { Collection = "docs", AfterRevision = 10, ClusterUid = "u" });
    }

    [Theory]
    [InlineData(4, 6)]
    [InlineData(6, 7)]
    public void TryAdvance_ChangesWithAGapOrOverlap_FailsAndRequestsASnapshot(long fromRevision, long toRevision)
    {
        var position = CreatePositionAtRevisionFive();

        position.TryAdvance(CreateChangesMessage(fromRevision, toRevision)).Should().BeFalse();

        position.Request.AfterRevision.Should().Be(0);
    }

    [Fact]
    public void TryAdvance_ProgressWithAnOlderRevision_FailsAndRequestsASnapshot()
    {
        var position = CreatePositionAtRevisionFive();

        position.TryAdvance(CreateProgressMessage(4)).Should().BeFalse();

        position.Request.AfterRevision.Should().Be(0);
    }

    [Fact]
    public void TryAdvance_ChangesFromAnotherCluster_Fails()
    {
        var otherClusterChanges = CreateChangesMessage(5, 6);
        otherClusterChanges.ClusterUid = "another";

        CreatePositionAtRevisionFive().TryAdvance(otherClusterChanges).Should().BeFalse();
    }

    [Fact]
    public void DiscardPartialSnapshot_DuringASnapshot_RequestsANewSnapshot()
    {
        var position = CreatePositionAtRevisionFive();
        position.TryAdvance(CreateSnapshotMessage(8, isFirst: true, isLast: false)).Should().BeTrue();

        position.DiscardPartialSnapshot();

        position.Request.AfterRevision.Should().Be(0);
    }

    [Fact]
    public void DiscardPartialSnapshot_AfterACompleteSnapshot_KeepsTheRevision()
    {
        var position = CreatePositionAtRevisionFive();

        position.DiscardPartialSnapshot();

        position.Request.AfterRevision.Should().Be(5);
    }

    private static WatchPosition CreatePositionAtRevisionFive()
    {
        var position = new WatchPosition(new WatchRequest());
        position.TryAdvance(CreateSnapshotMessage(5, isFirst: true, isLast: true)).Should().BeTrue();
        return position;
    }

    private static WatchResponse CreateSnapshotMessage(long revision, bool isFirst, bool isLast) => new()
    {
        // A message with this step carries part of a snapshot.
        Step = WatchStep.Picture,
        Revision = revision,
        First = isFirst,
        Last = isLast,
        ClusterUid = "u",
        State = new StateView(),
    };

    private static WatchResponse CreateChangesMessage(long fromRevision, long toRevision) => new()
    {
        Step = WatchStep.Changes,
        FromRevision = fromRevision,
        Revision = toRevision,
        ClusterUid = "u",
        State = new StateView(),
    };

    private static WatchResponse CreateProgressMessage(long revision) => new()
    {
        Step = WatchStep.Progress,
        Revision = revision,
        ClusterUid = "u",
    };
}
