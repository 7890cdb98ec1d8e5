using System.Buffers;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Attribution;

/// <summary>The history names the caller of a proposal.</summary>
public sealed class CallerTests
{
    private const string Tom = "operator/tom";

    private static readonly Command Pause = new PauseScheduling(SchedulingKind.Drain, "");

    [Fact]
    public void Batch_NamesEachCallerOnlyInTheEntriesOfItsOwnCommand()
    {
        var cluster = TestCluster.WithOneShard();

        cluster.Apply([Ask(new DeleteCollection("docs")), Ask(Pause, by: null)]);

        cluster.Current.History.Entries.TakeLast(2).Select(entry => (entry.FindChangeKind(), entry.By))
            .Should().Equal(("collection-deleted", Tom), ("scheduling-paused", null));
    }

    [Fact]
    public void Retry_ByAnotherCaller_GetsTheFirstOutcome_AndAddsNoEntry()
    {
        var cluster = new TestCluster();
        var first = Ask(Pause) with { Key = new IdempotencyKey("key", new string('a', 64)) };

        var outcomes = cluster.Apply([first, first with { By = "operator/ann" }]);

        outcomes.Select(outcome => outcome.Changed).Should().Equal(true, true);
        cluster.Current.History.Entries.Should().ContainSingle().Which.By.Should().Be(Tom);
    }

    [Theory]
    [InlineData("", 1, "caller is required")]
    [InlineData("x", 256, "*at most 255 are allowed")]
    [InlineData("a\u001b[2J", 1, "*\\u001b*control character*")]
    public void BadName_IsRejected(string part, int count, string error)
    {
        var cluster = new TestCluster();

        var outcome = cluster.Apply([Ask(Pause, string.Concat(Enumerable.Repeat(part, count)))]).Single();

        outcome.Message.ToString().Should().Match(error);
        cluster.Current.Pauses.Should().BeEmpty();
    }

    [Theory]
    [InlineData(Level12.HistoryActors - 1, null)]
    [InlineData(Level12.HistoryActors, Tom)]
    public void Snapshot_HasTheCaller_OnlyFromItsLevelOn(int level, string? expected)
    {
        var cluster = new TestCluster(level);
        cluster.Apply([Ask(Pause) with { Key = new IdempotencyKey("key", new string('a', 64)) }]);

        var bytes = SampleSnapshot.Serialize(cluster.Current);

        SnapshotCodec.Read(new MemoryStream(bytes)).History.Entries.Single().By.Should().Be(expected);
        Encoding.UTF8.GetString(bytes).Contains("\"changed\"", StringComparison.Ordinal).Should().Be(expected != null);
    }

    [Fact]
    public void LogEntry_KeepsTheCaller_InTheFormatOfItsLevel()
    {
        var bytes = new ArrayBufferWriter<byte>();

        CommandBatchCodec.Write(new CommandBatch(1, [Ask(Pause)]), Level12.HistoryActors - 1, bytes);

        Encoding.UTF8.GetString(bytes.WrittenSpan).Should().StartWith("{\"version\":12,");
        CommandBatchCodec.Read(new ReadOnlySequence<byte>(bytes.WrittenMemory)).Proposals.Single().By.Should().Be(Tom);
    }

    [Theory]
    [InlineData(Tom, "move-begun", "move-cancelled")]
    [InlineData(null, "", "")]
    public void Move_IsAChange_OnlyIfACallerAskedForIt(string? by, string begun, string cancelled)
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Register(4);
        cluster.ReportLeaders();

        var outcomes = cluster.Apply([Ask(new MoveReplica(1, 2, 4), by), Ask(new CancelMove(1), by)]);

        outcomes.Select(outcome => outcome.Message.ToString()).Should().Equal("", "");
        cluster.Current.History.Entries.TakeLast(2).Select(entry => entry.FindChangeKind())
            .Should().Equal(begun, cancelled);
    }

    [Theory]
    [InlineData(MemberChange.Added, "member-added", "node 3 was added *")]
    [InlineData(MemberChange.Removed, "member-removed", "node 3 was removed *")]
    [InlineData(MemberChange.Readmitted, "member-readmitted", "node 3 was readmitted *")]
    [InlineData(MemberChange.HandedOver, "leadership-transferred", "node 3 handed its leadership *")]
    public void ChangeOfMembers_IsRecorded(MemberChange change, string kind, string text)
    {
        var cluster = new TestCluster();

        cluster.Apply([Ask(new RecordMemberChange(change, 3))]);

        var entry = cluster.Current.History.Entries.Single();
        (entry.FindChangeKind(), entry.By).Should().Be((kind, Tom));
        entry.Text.ToString().Should().Match(text);
    }

    private static Proposal Ask(Command command, string? by = Tom) => new(Guid.Empty, command) { By = by };
}
