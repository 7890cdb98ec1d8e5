using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

public sealed class CommandBatchCodecTests
{
    private static readonly Guid ProposalId = Guid.Parse("00112233-4455-6677-8899-aabbccddeeff");

    public static TheoryData<string> CommandNames => new(SampleCommands.ByName.Keys);

    [Fact]
    public void SampleCommands_IncludeEveryCommandType()
    {
        var commandTypes = typeof(Command).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Command)));

        SampleCommands.ByName.Values.Select(command => command.GetType()).Distinct().Should().BeEquivalentTo(commandTypes);
    }

    [Theory]
    [MemberData(nameof(CommandNames))]
    public void Read_WrittenBatch_RoundTrips(string name)
    {
        var batch = new CommandBatch(
            1_795_424_869_123,
            [new Proposal(ProposalId, SampleCommands.ByName[name], new IdempotencyKey("retry-1", new string('a', 64)))]);

        CommandBatchCodec.Read(CaptureBytes(output => CommandBatchCodec.Write(batch, FeatureLevels.First, output)))
            .Should().BeEquivalentTo(batch, options => options.RespectingRuntimeTypes());
    }

    [Fact]
    public void ReadOutcomes_WrittenOutcomes_RoundTrip()
    {
        ImmutableArray<CommandOutcome> outcomes =
            [CommandOutcome.Accepted(7), CommandOutcome.Rejected(RejectionReason.NotFound, "collection 'x' not found")];

        CommandBatchCodec.ReadOutcomes(CaptureBytes(output => CommandBatchCodec.WriteOutcomes(outcomes, FeatureLevels.First, output)))
            .Should().Equal(outcomes);
    }

    [Theory]
    [InlineData("", "damaged at line 0, byte 0")]
    [InlineData("[]", "does not begin with its version")]
    [InlineData("{\"unixMs\":1,\"version\":1,\"proposals\":[]}", "does not begin with its version")]
    [InlineData("{\"version\":0}", "does not begin with its version")]
    [InlineData("{\"vers\\ud800ion\":1}", "damaged")]
    [InlineData("{\"version\":1,\"unix\\ud800Ms\":1}", "damaged")]
    [InlineData("{\"version\":99,\"more\":1}", "written by a newer version")]
    [InlineData("{\"version\":1,\"unixMs\":1}", "damaged")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[]}", "no proposal")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[null]}", "null")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[{\"id\":\"x\"}]}", "damaged at line 0")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[{\"id\":\"00112233-4455-6677-8899-aabbccddeeff\",\"command\":{\"name\":\"a\"}}]}", "damaged")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[{\"id\":\"00112233-4455-6677-8899-aabbccddeeff\",\"command\":{\"type\":\"formatDisk\"}}]}", "damaged")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[{\"id\":\"00112233-4455-6677-8899-aabbccddeeff\",\"command\":{\"type\":\"deleteCollection\",\"name\":null}}]}", "damaged")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[{\"id\":\"00112233-4455-6677-8899-aabbccddeeff\",\"command\":{\"type\":\"deleteCollection\",\"name\":\"a\",\"name\":\"b\"}}]}", "damaged")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[{\"id\":\"00112233-4455-6677-8899-aabbccddeeff\",\"command\":{\"type\":\"deleteCollection\",\"name\":\"a\",\"force\":true}}]}", "damaged")]
    [InlineData("{\"version\":1,\"unixMs\":1,\"proposals\":[{\"id\":\"00112233-4455-6677-8899-aabbccddeeff\",\"command\":{\"type\":\"createCollection\",\"name\":\"a\",\"dimension\":1,\"distance\":7}}]}", "damaged")]
    public void Read_InvalidLogEntry_ThrowsAndNamesTheProblem(string json, string expected)
    {
        var bytes = new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(json));

        FluentActions.Invoking(() => CommandBatchCodec.Read(bytes))
            .Should().Throw<UnreadableStateException>().WithMessage($"*{expected}*");
    }

    [Theory]
    [InlineData("{\"shardId\":7,\"appliedIndex\":8,\"shardEpoch\":9}", true)]
    [InlineData("{\"shardEpoch\":9, \"shardId\":7, \"appliedIndex\":8}", true)]
    [InlineData("{\"shardId\":7,\"appliedIndex\":8}", false)]
    [InlineData("{\"shardId\":7,\"appliedIndex\":8,\"appliedIndex\":8,\"shardEpoch\":9}", false)]
    [InlineData("{\"shardId\":7,\"appliedIndex\":8,\"shardEpoch\":9,\"more\":1}", false)]
    [InlineData("{\"shardId\":7,\"appliedIndex\":8,\"shardEpoch\":null}", false)]
    [InlineData("{\"shardId\":7,\"appliedIndex\":-8,\"shardEpoch\":9}", false)]
    [InlineData("{\"shardId\":7,\"appliedIndex\":8.5,\"shardEpoch\":9}", false)]
    [InlineData("[7,8,9]", false)]
    [InlineData("7", false)]
    public void Read_ProgressReport_RequiresEachPropertyExactlyOnce(string report, bool isValid)
    {
        var heartbeat = TestCluster.Heartbeat(1) with { Progress = [new ShardProgressReport(7, 8, 9)] };
        var written = Encoding.UTF8.GetString(CaptureBytes(output => CommandBatchCodec.Write(
            new CommandBatch(1, [new Proposal(ProposalId, heartbeat)]), FeatureLevels.First, output)).ToArray());
        const string CanonicalReport = "{\"shardId\":7,\"appliedIndex\":8,\"shardEpoch\":9}";
        written.Should().Contain(CanonicalReport);
        var changed = new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(written.Replace(CanonicalReport, report, StringComparison.Ordinal)));

        var read = () => CommandBatchCodec.Read(changed);

        if (isValid)
        {
            read().Proposals.Single().Command.Should().BeOfType<RecordHeartbeat>().Which.Progress.Should().Equal(heartbeat.Progress);
        }
        else
        {
            read.Should().Throw<UnreadableStateException>();
        }
    }

    [Fact]
    public void Read_TruncatedAnywhere_Throws()
    {
        var fullEntry = CaptureBytes(output => CommandBatchCodec.Write(
            new CommandBatch(1, [new Proposal(ProposalId, SampleCommands.ByName["RecordHeartbeat"])]), FeatureLevels.First, output));

        for (var length = 0L; length < fullEntry.Length; length++)
        {
            var truncated = fullEntry.Slice(0, length);
            FluentActions.Invoking(() => CommandBatchCodec.Read(truncated)).Should().Throw<UnreadableStateException>();
        }
    }

    [Fact]
    public void ReadProposals_TrailingBytes_Throws()
    {
        var proposals = ImmutableArray.Create(new Proposal(ProposalId, new CreateCollection("a", 1, Distance.Dot)));
        var bytes = CaptureBytes(output =>
        {
            CommandBatchCodec.WriteProposals(proposals, FeatureLevels.First, output);
            output.Write("{}"u8);
        });

        FluentActions.Invoking(() => CommandBatchCodec.ReadProposals(bytes)).Should().Throw<UnreadableStateException>();
    }

    private static ReadOnlySequence<byte> CaptureBytes(Action<IBufferWriter<byte>> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(output);
        return new ReadOnlySequence<byte>(output.WrittenMemory);
    }
}
