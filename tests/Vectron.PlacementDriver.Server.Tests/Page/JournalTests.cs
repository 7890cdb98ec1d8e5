using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Page;

public sealed class JournalTests : ServiceFixture
{
    private readonly Journal journal = new();

    [Fact]
    public async Task Note_SuccessiveStates_RecordsWhatChanged()
    {
        var start = Replication.Current;
        await AddWorkersAsync(3);
        var enrolled = Replication.Current;
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var created = Replication.Current;
        await LeadAsync(1);
        var withLeaders = Replication.Current;
        var silent = withLeaders with { Workers = withLeaders.Workers.SetItem(2, withLeaders.Workers[2] with { Healthy = false }) };

        journal.Note(start, enrolled);
        journal.Note(enrolled, created);
        journal.Note(created, withLeaders);
        journal.Note(withLeaders, silent);
        journal.Note(silent, withLeaders);

        var entries = journal.After(0);
        entries.Select(entry => entry.Text).Should().ContainInOrder(
            "registered at worker-1:9090",
            "created with 16 shards of 3 replicas",
            "worker 1 leads it (docs)",
            "up → silent",
            "silent → up");
        entries.Single(entry => entry.Text == "up → silent").Reason.Should().StartWith("no heartbeat for");
        entries.First(entry => entry.Kind == "collection").Reason.Should().Be(created.Shards[1].PlacementReason);
        entries.Select(entry => entry.Sequence).Should().Equal(Enumerable.Range(1, entries.Count).Select(i => (long)i));
        journal.After(entries[^1].Sequence).Should().BeEmpty();
    }

    [Fact]
    public async Task Begin_StateWithHistory_RecordsEachDecisionOnce()
    {
        await AddWorkersAsync(3);
        var operations = new OperationsService.OperationsServiceClient(Server.Channel);
        await operations.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "repair", Reason = "disks are swapped" });
        var paused = Replication.Current;

        journal.Begin(paused);
        await operations.ResumeSchedulingAsync(new ResumeSchedulingRequest { Kind = "repair" });
        journal.Note(paused, Replication.Current);

        journal.After(0).Should().HaveCount(2).And.OnlyContain(entry => entry.Kind == "scheduling");
        journal.After(0)[0].Text.Should().Contain("disks are swapped");
    }

    [Fact]
    public void Note_LeaderChange_RecordsTheNewLeader()
    {
        var before = new RaftNodeStatus(1, RaftRole.Leader, 1, 1, 0, 0, 0, "");

        journal.Note(before, before with { LastIndex = 9 }, 0);
        journal.After(0).Should().BeEmpty("log growth is not an event");
        journal.Note(before, before with { Role = RaftRole.Follower, Term = 2, LeaderNodeId = 3 }, 0);

        journal.After(0).Should().ContainSingle().Which.Text.Should().Be("node 3 leads in term 2; node 1 is follower");
    }

    [Fact]
    public async Task Keeper_BeforeTheClusterHasAClock_UsesTheLocalTime()
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
        var startUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var replication = new InMemoryReplicationHost(time);
        using var keeper = new JournalKeeper(journal, replication, time);
        await keeper.StartAsync(CancellationToken.None);
        replication.Current.ClockUnixMs.Should().Be(0, "nothing was written yet");

        await Eventually.TrueAsync(() =>
        {
            replication.Become(status => status with { Term = status.Term + 1, LeaderNodeId = 0 });
            time.Advance(TimeSpan.FromSeconds(1));
            return journal.After(0).Count > 0;
        });

        await keeper.StopAsync(CancellationToken.None);
        journal.After(0).Should().OnlyContain(entry => entry.At > startUnixMs, "entries must not be dated 1970");
    }

    [Fact]
    public void Note_BeyondTheLimit_DropsTheOldestEntries()
    {
        var status = new RaftNodeStatus(1, RaftRole.Follower, 0, 2, 0, 0, 0, "");
        for (var term = 1; term <= Journal.Kept + 10; term++)
        {
            journal.Note(status with { Term = term - 1 }, status with { Term = term }, 0);
        }

        journal.After(0).Should().HaveCount(Journal.Kept);
        journal.After(0)[0].Sequence.Should().Be(11);
    }
}
