using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Tests.Watching;

public sealed class WatchPlaceTests
{
    [Fact]
    public void Request_AfterSnapshotAndChanges_ResumesFromTheLastRevision()
    {
        var place = new WatchPlace(new WatchRequest { Collection = "docs" });

        place.TryAdvance(Picture(5, first: true, last: false)).Should().BeTrue();
        place.TryAdvance(Picture(5, first: false, last: true)).Should().BeTrue();
        place.TryAdvance(Changes(5, 7)).Should().BeTrue();
        place.TryAdvance(Progress(9)).Should().BeTrue();
        place.TryAdvance(Changes(9, 10)).Should().BeTrue();

        place.Request.Should().Be(new WatchRequest { Collection = "docs", AfterRevision = 10, ClusterUid = "u" });
    }

    [Theory]
    [InlineData(4, 6)]
    [InlineData(6, 7)]
    public void Changes_WithAGapOrOverlap_RequestASnapshot(long from, long to)
    {
        var place = AtRevisionFive();

        place.TryAdvance(Changes(from, to)).Should().BeFalse();

        place.Request.AfterRevision.Should().Be(0);
    }

    [Fact]
    public void Progress_WithAnOlderRevision_RequestsASnapshot()
    {
        var place = AtRevisionFive();

        place.TryAdvance(Progress(4)).Should().BeFalse();

        place.Request.AfterRevision.Should().Be(0);
    }

    [Fact]
    public void Changes_FromAnotherCluster_RequestASnapshot()
    {
        var other = Changes(5, 6);
        other.ClusterUid = "another";

        AtRevisionFive().TryAdvance(other).Should().BeFalse();
    }

    [Fact]
    public void DiscardPartialSnapshot_DuringASnapshot_RequestsANewSnapshot()
    {
        var place = AtRevisionFive();
        place.TryAdvance(Picture(8, first: true, last: false)).Should().BeTrue();

        place.DiscardPartialSnapshot();

        place.Request.AfterRevision.Should().Be(0);
    }

    [Fact]
    public void DiscardPartialSnapshot_BetweenMessages_KeepsTheRevision()
    {
        var place = AtRevisionFive();

        place.DiscardPartialSnapshot();

        place.Request.AfterRevision.Should().Be(5);
    }

    private static WatchPlace AtRevisionFive()
    {
        var place = new WatchPlace(new WatchRequest());
        place.TryAdvance(Picture(5, first: true, last: true)).Should().BeTrue();
        return place;
    }

    private static WatchResponse Picture(long revision, bool first, bool last) => new()
    {
        Step = WatchStep.Picture,
        Revision = revision,
        First = first,
        Last = last,
        ClusterUid = "u",
        State = new StateView(),
    };

    private static WatchResponse Changes(long from, long to) => new()
    {
        Step = WatchStep.Changes,
        FromRevision = from,
        Revision = to,
        ClusterUid = "u",
        State = new StateView(),
    };

    private static WatchResponse Progress(long revision) => new()
    {
        Step = WatchStep.Progress,
        Revision = revision,
        ClusterUid = "u",
    };
}
