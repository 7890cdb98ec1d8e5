using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Server.Tests.Histories;

/// <summary>What the history's second list holds, and how it is read together with the first.</summary>
public sealed class LastingHistoryTests
{
    private const int LevelBefore = Level13.LastingHistory - 1;

    [Fact]
    public void SecondList_BeginsWithLevel13_AndEachEventIsShownOnce()
    {
        var cluster = new TestCluster(LevelBefore);
        cluster.SendHeartbeat(cluster.Register(1).Id);
        Ask(cluster, new UpdateSettings([new SettingValue("replication_factor", 1)]));
        Ask(cluster, new CreateCollection("docs", 4, Distance.Cosine));
        cluster.Current.LastingHistory.Count.Should().Be(0);

        cluster.Apply(new RaiseFeatureLevel(Level13.LastingHistory));
        Ask(cluster, new UpdateSettings([new SettingValue("max_workers", 9)]));
        Ask(cluster, new DeleteCollection("docs"));

        cluster.Current.LastingHistory.Entries.Select(entry => entry.FindChangeKind())
            .Should().Equal("", "setting-changed", "collection-deleted");
        MergedHistory.NewestFirst(cluster.Current).Select(entry => entry.FindChangeKind()).Should().Equal(
            "collection-deleted", "setting-changed", "", "collection-created", "setting-changed", "");
    }

    [Fact]
    public void HistoryKept_BoundsTheSecondListToo()
    {
        var cluster = new TestCluster();
        Ask(cluster, new UpdateSettings([new SettingValue("history_kept", 2)]));

        for (var i = 1; i <= 5; i++)
        {
            Ask(cluster, new RecordMemberChange(MemberChange.Added, (ulong)i));
        }

        cluster.Current.LastingHistory.Count.Should().Be(2);
    }

    [Fact]
    public void CallersPlan_TakesOneEntryOfTheSecondList()
    {
        var (cluster, _) = MoveTestCluster.Create(4);
        cluster.Apply(new DrainWorker(1));
        var (moves, before) = (MovePlanner.Plan(cluster.Current), cluster.Current.LastingHistory.Count);

        Ask(cluster, new StartMoves(moves));

        cluster.Current.LastingHistory.Count.Should().Be(before + 1);
        new HistoryQuery { By = "tom" }.Run(cluster.Current)
            .Should().HaveCount(moves.Length).And.HaveCountGreaterThan(1);
    }

    [Theory]
    [InlineData(LevelBefore, 0)]
    [InlineData(Level13.LastingHistory, 1)]
    public void EndOfADrain_IsLoggedOnce_AndRecordedFromLevel13On(int level, int entryCount)
    {
        var cluster = TestCluster.WithWorkers(4, MoveTestCluster.Settings, level);
        cluster.CreateCollection("docs");
        var workers = new SimulatedWorkers(cluster).Bootstrap();
        var logger = new RecordingLogger<WorkerHealthLog>();
        using var log = new WorkerHealthLog(cluster.Current, new FakeTimeProvider(), logger);
        cluster.OnApplied = _ => log.Update(cluster.Current);

        cluster.Apply(new DrainWorker(1));
        workers.RunUntil(() => cluster.Worker(1).Shards.IsEmpty);
        workers.RunFor(20_000);

        cluster.Current.History.Entries.Count(entry => entry.Text.HasCode(MessageCode.DrainCompleted))
            .Should().Be(entryCount);
        logger.Lines.Select(line => line.Item2).Should().Equal("The drain of worker 1 at worker-1:9190 is complete");
    }

    [Fact]
    public void DrainOfAnEmptyWorker_EndsAtOnce_AndOnlyOnce()
    {
        var cluster = TestCluster.WithWorkers(1);
        var logger = new RecordingLogger<WorkerHealthLog>();
        using var log = new WorkerHealthLog(cluster.Current, new FakeTimeProvider(), logger);
        cluster.OnApplied = _ => log.Update(cluster.Current);

        cluster.Apply(new DrainWorker(1));
        cluster.Apply(new DrainWorker(1));
        cluster.SendHeartbeat(1);

        cluster.Current.History.Entries.TakeLast(2).Select(entry => entry.Text.Code)
            .Should().Equal(MessageCode.WorkerDraining, MessageCode.DrainCompleted);
        logger.Lines.Select(line => line.Item2).Should().Equal("The drain of worker 1 at worker-1:9190 is complete");
    }

    [Fact]
    public void LowerHistoryKept_WarnsOfTheEventsThatNeitherListKeeps()
    {
        var cluster = new TestCluster();
        Ask(cluster, new UpdateSettings([new SettingValue("history_kept", 5)]));
        for (var i = 1UL; i <= 5; i++)
        {
            Ask(cluster, new RecordMemberChange(MemberChange.Added, i));
        }

        for (var i = 1UL; i <= 5; i++)
        {
            cluster.Apply(new RecordMemberChange(MemberChange.Removed, i));
        }

        SettingWarnings.Of([new SettingChange("history_kept", From: 5, To: 2)], cluster.Current)
            .Should().ContainSingle().Which.Should().Contain("loses 6 older events for good");
    }

    [Fact]
    public void PagesOfActivity_ShowEachEventOnce_EvenOfOneLargeRevision()
    {
        var entries = Enumerable.Range(1, 1_300).Select(number => new HistoryEntry(
            Math.Clamp(number, 100, 1_200) is 100 or 1_200 ? number : 600, number, HistorySubject.Cluster, 0, 0, "",
            CodedMessage.Empty));
        var state = PlacementSnapshot.Empty with { History = HistoryLedger.Of([.. entries]) };
        var times = new List<int>();

        for (var from = ""; from is not null;)
        {
            var page = ActivitySearch.Parse(new QueryCollection(QueryHelpers.ParseQuery($"from={from}"))).Run(state);
            times.AddRange(page.Events.Select(each => (int)each.At));
            from = page.Older;
        }

        times.Should().Equal(Enumerable.Range(1, 1_300).Reverse());
    }

    private static void Ask(TestCluster cluster, Command command) =>
        cluster.Apply([new Proposal(Guid.Empty, command) { By = "operator/tom" }])[0].IsAccepted.Should().BeTrue();
}
