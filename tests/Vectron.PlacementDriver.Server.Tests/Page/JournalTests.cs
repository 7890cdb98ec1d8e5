using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Page;

public sealed class JournalTests : ServiceFixture
{
    private readonly Journal journal = new();

    [Fact]
    public async Task RecordStateChanges_SuccessiveStates_RecordsEachChange()
    {
        var initial = Replication.Current;
        await AddWorkersAsync(3);
        var withWorkers = Replication.Current;
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var withCollection = Replication.Current;
        await ReportLeadershipAsync(1);
        var withLeaders = Replication.Current;
        var withSilentWorker = withLeaders with { Workers = withLeaders.Workers.SetItem(2, withLeaders.Workers[2] with { Healthy = false }) };

        journal.RecordStateChanges(initial, withWorkers);
        journal.RecordStateChanges(withWorkers, withCollection);
        journal.RecordStateChanges(withCollection, withLeaders);
        journal.RecordStateChanges(withLeaders, withSilentWorker);
        journal.RecordStateChanges(withSilentWorker, withLeaders);

        var entries = journal.GetEntriesAfter(0);
        entries.Select(entry => entry.Text).Should().ContainInOrder(
            "registered at worker-1:9090",
            "created with 16 shards, replication factor 3",
            "worker 1 leads it (docs)",
            "up → silent",
            "silent → up");
        entries.Single(entry => entry.Text == "up → silent").Reason.Should().StartWith("no heartbeat for");
        entries.First(entry => entry.Kind == "collection").Reason.Should().Be(withCollection.Shards[1].PlacementReason);
        entries.Select(entry => entry.Sequence).Should().Equal(Enumerable.Range(1, entries.Count).Select(i => (long)i));
        journal.GetEntriesAfter(entries[^1].Sequence).Should().BeEmpty();
    }

    [Fact]
    public async Task SeedFromHistory_FollowedByAChange_RecordsEachHistoryEntryOnce()
    {
        await AddWorkersAsync(3);
        var operations = new OperationsService.OperationsServiceClient(Server.Channel);
        await operations.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "repair", Reason = "replacing disks" });
        var paused = Replication.Current;

        journal.SeedFromHistory(paused);
        await operations.ResumeSchedulingAsync(new ResumeSchedulingRequest { Kind = "repair" });
        journal.RecordStateChanges(paused, Replication.Current);

        journal.GetEntriesAfter(0).Should().HaveCount(2).And.OnlyContain(entry => entry.Kind == "scheduling");
        journal.GetEntriesAfter(0)[0].Text.Should().Contain("replacing disks");
    }

    [Fact]
    public async Task RecordStateChanges_MarksAndMaintenance_RecordsEachOnceUnderItsWorker()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(1);
        var before = Replication.Current;
        var endUnixMs = before.ClockUnixMs + 3_600_000;
        Replication.Apply(new MarkCopies(2, [1]));
        Replication.Apply(new SetWorkerMaintenance(3, endUnixMs));
        var after = Replication.Current;

        journal.RecordStateChanges(before, after);
        journal.RecordStateChanges(after, after with { ClockUnixMs = endUnixMs, Workers = before.Workers });

        journal.GetEntriesAfter(0).Select(entry => $"{entry.Kind} {entry.Subject}: {entry.Text}").Should()
            .SatisfyRespectively(
                mark => mark.Should().Match("worker 2: *lacks vectors*"),
                start => start.Should().Match("worker 3: *maintenance*"),
                end => end.Should().Be("worker 3: its maintenance has run out"));
    }

    [Fact]
    public void RecordRoleChange_LeaderChange_RecordsTheNewLeader()
    {
        var before = new RaftNodeStatus(1, RaftRole.Leader, 1, 1, 0, 0, 0, "");

        journal.RecordRoleChange(before, before with { LastIndex = 9 }, 0);
        journal.GetEntriesAfter(0).Should().BeEmpty("log growth is not an event");
        journal.RecordRoleChange(before, before with { Role = RaftRole.Follower, Term = 2, LeaderNodeId = 3 }, 0);

        journal.GetEntriesAfter(0).Should().ContainSingle().Which.Text.Should().Be("node 3 leads in term 2; node 1 is follower");
    }

    [Fact]
    public void RecordRoleChange_LeaderThatLostItsMajority_IsNotSaidToLead()
    {
        var leading = new RaftNodeStatus(1, RaftRole.Leader, 1, 1, 0, 0, 0, "");

        journal.RecordRoleChange(leading, leading with { Role = RaftRole.Follower }, 0);

        journal.GetEntriesAfter(0).Should().ContainSingle()
            .Which.Text.Should().Be("no leader is known in term 1; node 1 is follower");
    }

    [Fact]
    public async Task JournalUpdater_BeforeTheClusterClockIsSet_UsesTheLocalTime()
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
        var startUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var replication = new InMemoryReplicationHost(time);
        using var members = new MemberMonitor(replication, new ClientCertificateTracker(time), time);
        using var updater = new JournalUpdater(
            journal, replication, members, time, NullLogger<JournalUpdater>.Instance);
        await updater.StartAsync(CancellationToken.None);
        replication.Current.ClockUnixMs.Should().Be(0, "nothing was written yet");

        await Eventually.TrueAsync(() =>
        {
            replication.UpdateStatus(status => status with { Term = status.Term + 1, LeaderNodeId = 0 });
            time.Advance(TimeSpan.FromSeconds(1));
            return journal.GetEntriesAfter(0).Count > 0;
        });

        await updater.StopAsync(CancellationToken.None);
        journal.GetEntriesAfter(0).Should().OnlyContain(entry => entry.At > startUnixMs, "entries must not be dated 1970");
    }

    [Fact]
    public void RecordRoleChange_BeyondTheEntryLimit_DropsTheOldestEntries()
    {
        var status = new RaftNodeStatus(1, RaftRole.Follower, 0, 2, 0, 0, 0, "");
        for (var term = 1; term <= Journal.MaxEntries + 10; term++)
        {
            journal.RecordRoleChange(status with { Term = term - 1 }, status with { Term = term }, 0);
        }

        journal.GetEntriesAfter(0).Should().HaveCount(Journal.MaxEntries);
        journal.GetEntriesAfter(0)[0].Sequence.Should().Be(11);
    }
}
