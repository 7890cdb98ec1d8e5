using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Tests.Page;

public sealed class PageHistoryTests : ServiceFixture
{
    [Fact]
    public async Task NewEvents_OfBothHistories_AreSentOnce_InOrder_WithTheirCallers()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var sent = Replication.Current;
        Replication.Apply(new UpdateSettings([new SettingValue("max_workers", 9)], "operator/tom"));
        await Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" });

        var history = PageHistory.Between(sent, Replication.Current);

        history.Whole.Should().BeFalse();
        history.Events.Select(each => (each.Kind, each.Subject, each.By)).Should().Equal(
            ("settings", null, "operator/tom"), ("collection", "docs", "anonymous at 127.0.0.1"));
        PageHistory.Between(Replication.Current, Replication.Current).Events.Should().BeEmpty();
    }

    [Fact]
    public async Task RestoredCollections_KeepTheirOwnTimes_AndReplaceTheSentEvents()
    {
        await AddWorkersAsync(3);
        var sent = Replication.Current;
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var created = Replication.Current.History.Entries[^1] with { UnixMs = 5 };
        var ledger = HistoryLedger.Of([created]);
        var restored = Replication.Current with { History = ledger, LastingHistory = ledger };

        var history = PageHistory.Between(sent, restored);

        history.Whole.Should().BeTrue();
        history.Events.Should().ContainSingle(each => each.Kind == "collection").Which.At.Should().Be(5);
    }

    [Fact]
    public void LongHistory_SendsOnlyTheNewestEvents()
    {
        var entries = Enumerable.Range(1, 600)
            .Select(revision => new HistoryEntry(revision, 1, HistorySubject.Cluster, 0, 0, "", CodedMessage.Empty));
        var state = PlacementSnapshot.Empty with { History = HistoryLedger.Of([.. entries]) };

        PageHistory.Between(PlacementSnapshot.Empty, state).Events.Select(each => (int)each.Revision)
            .Should().Equal(Enumerable.Range(101, PageHistory.MaxEvents));
    }
}
