using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

/// <summary>The archive is a scheduled task. It stores the current state when GetNextCommand is called.</summary>
public sealed class StateArchiveTests
{
    private readonly FakeTimeProvider time = new();
    private readonly InMemoryReplicationHost replication;
    private readonly StateArchive archive;

    public StateArchiveTests()
    {
        replication = new InMemoryReplicationHost(time);
        archive = new StateArchive(replication, time);
    }

    [Fact]
    public void Find_PastRevision_ReturnsTheArchivedState()
    {
        var pastRevision = PauseSchedulingAndArchive("one");
        PauseSchedulingAndArchive("two");

        archive.Find(replication.Current, pastRevision)!.Pauses.Single().Reason.ToString().Should().Be("one");
        archive.Find(replication.Current, replication.Current.Revision).Should().BeSameAs(replication.Current);
        archive.Find(replication.Current, replication.Current.Revision + 1).Should().BeNull();
        archive.GetOldestRevision(replication.Current).Should().Be(pastRevision);
    }

    [Fact]
    public void Find_RevisionThatWasNotArchived_ReturnsTheNearestEarlierState()
    {
        var pastRevision = PauseSchedulingAndArchive("one");
        replication.Apply(new RecordHeartbeat(9, WorkerLoad.None, [], [], [], []));
        replication.Apply(new PauseScheduling(SchedulingKind.Drain, "two"));
        replication.Apply(new PauseScheduling(SchedulingKind.Drain, "three"));

        archive.Find(replication.Current, replication.Current.Revision - 1)!.Revision.Should().Be(pastRevision);
    }

    [Fact]
    public void Find_RevisionOlderThanTheArchive_ReturnsNull()
    {
        var firstRevision = PauseSchedulingAndArchive("first");
        for (var i = 0; i < 200; i++)
        {
            PauseSchedulingAndArchive($"again {i}");
        }

        archive.Find(replication.Current, firstRevision).Should().BeNull();
        archive.GetOldestRevision(replication.Current).Should().BeGreaterThan(firstRevision);
    }

    [Fact]
    public void GetNextCommand_CalledTooSoon_ArchivesNoNewState()
    {
        var pastRevision = PauseSchedulingAndArchive("one");
        replication.Apply(new PauseScheduling(SchedulingKind.Drain, "two"));
        archive.GetNextCommand();

        archive.Find(replication.Current with { Revision = long.MaxValue }, long.MaxValue - 1)!.Revision.Should().Be(pastRevision);
    }

    [Fact]
    public async Task Find_PastRevision_KeepsNoIdempotencyKeys()
    {
        var key = new IdempotencyKey("key", new string('a', 64));
        await replication.ProposeAsync(new PauseScheduling(SchedulingKind.Drain, "keyed"), key, by: null,
            DateTime.MaxValue, CancellationToken.None);
        var pastRevision = PauseSchedulingAndArchive("one");
        PauseSchedulingAndArchive("two");

        replication.Current.Idempotency.ByKey.Should().ContainKey("key");
        archive.Find(replication.Current, pastRevision)!.Idempotency.ByKey.Should().BeEmpty();
    }

    [Fact]
    public void Find_PastRevision_HasAHistoryThatIsReadWithoutACopy()
    {
        const int Events = 1_000;
        for (var i = 0; i < Events; i++)
        {
            replication.Apply(new PauseScheduling(SchedulingKind.Drain, $"again {i}"));
        }

        var pastRevision = PauseSchedulingAndArchive("one");
        PauseSchedulingAndArchive("two");
        var history = archive.Find(replication.Current, pastRevision)!.History;
        var allocatedBefore = GC.GetAllocatedBytesForCurrentThread();

        var eventCount = history.Entries.Count(entry => entry.Revision <= pastRevision);

        (GC.GetAllocatedBytesForCurrentThread() - allocatedBefore).Should().BeLessThan(Events * sizeof(long));
        eventCount.Should().BeGreaterThan(Events);
    }

    [Fact]
    public void Find_PastRevision_HasNoLaterEvents()
    {
        var pastRevision = PauseSchedulingAndArchive("one");
        PauseSchedulingAndArchive("two");

        archive.Find(replication.Current, pastRevision)!.History.Entries[^1].Revision.Should().Be(pastRevision);
    }

    [Fact]
    public void GetNextCommand_AfterALargeStateWasReplaced_DropsThatState()
    {
        var small = new StateArchive(replication, time, maxBytes: 50_000);
        replication.Restore(BusyFleet.Create(workerCount: 3, shardCount: 100));
        small.GetNextCommand();
        var oldRevision = replication.Current.Revision;

        replication.Restore(BusyFleet.Create(workerCount: 3, shardCount: 100) with { Revision = oldRevision + 10 });
        time.Advance(TimeSpan.FromSeconds(1));
        small.GetNextCommand();

        small.GetOldestRevision(replication.Current).Should().Be(oldRevision + 10);
    }

    private long PauseSchedulingAndArchive(string reason)
    {
        replication.Apply(new PauseScheduling(SchedulingKind.Drain, reason)).IsAccepted.Should().BeTrue();
        time.Advance(TimeSpan.FromSeconds(1));
        archive.GetNextCommand().Should().BeNull();
        return replication.Current.Revision;
    }
}
