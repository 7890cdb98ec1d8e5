using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>Tests that a node keeps fewer past changes when each of them is large.</summary>
public sealed class RetainedMemoryTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(4_000, false)]
    [Trait("Category", "Long")]
    public void FeedAndArchive_KeepThePastOnlyWithinTheirBudget(int shardsOfTheWorker, bool isKept)
    {
        var time = new FakeTimeProvider();
        var replication = new InMemoryReplicationHost(time);
        var (feed, archive) = (new WatchFeed(replication), new StateArchive(replication, time));
        replication.Apply(new RegisterWorker("w:1", "w:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""));
        replication.Apply(new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []));
        replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", shardsOfTheWorker)]));
        replication.Apply(new CreateCollection("docs", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
        replication.Apply(BusyFleet.CreateHeartbeat(replication.Current, 1));
        replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 1)]));
        archive.GetNextCommand();
        var firstRevision = replication.Current.Revision;

        for (var i = 0; i < 60; i++)
        {
            replication.Apply(new CreateCollection($"tenant-{i}", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
            time.Advance(TimeSpan.FromSeconds(1));
            archive.GetNextCommand();
        }

        feed.FindStepsAfter(firstRevision).NeedsSnapshot.Should().Be(!isKept);
        (archive.Find(replication.Current, firstRevision) is not null).Should().Be(isKept);
        feed.FindStepsAfter(replication.Current.Revision - 10).Steps.Should().HaveCount(10);
    }
}
