using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>Tests the readers of stored state with input that is malformed, large or in several pieces.</summary>
public sealed class ReaderEdgeCaseTests
{
    [Theory]
    [InlineData("[1 2]")]
    [InlineData("[1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17]")]
    public void ReadIds_MissingCommaOrTooManyIds_Fails(string json)
    {
        var scanner = new CanonicalJsonScanner(Encoding.UTF8.GetBytes(json));

        scanner.ReadIds(reusableIds: []);

        scanner.HasFailed.Should().BeTrue();
    }

    [Theory]
    [InlineData("""["workerDown",-3]""", "message 'workerDown' needs * arguments but has only 1")]
    [InlineData("""["workerDown",true]""", "a message argument must be *")]
    [InlineData("""["workerDown",{"other":[]}]""", "a list in a message must be *")]
    [InlineData("""["workerDown",{"list":1}]""", "a list in a message must be *")]
    [InlineData("""["workerDown",{"list":[],"other":1}]""", "a list in a message must be *")]
    public void ReadMessage_MalformedArguments_NamesTheProblem(string json, string error)
    {
        var read = () => JsonSerializer.Deserialize(json, DomainJson.Default.CodedMessage);

        read.Should().Throw<JsonException>().WithMessage(error);
    }

    [Theory]
    [InlineData("", "*cut short after line 2; the last line is missing")]
    [InlineData("null\n", "*line 3 * is damaged: it is null")]
    [InlineData("{\"end\":{\"lines\":9,\"sha256\":\"\"}}\n", "*earlier lines as 9, but the actual number is 2")]
    [InlineData("{\"end\":{\"lines\":2,\"sha256\":\"\"}}\n", "*its checksum does not match the earlier lines")]
    public void ReadSnapshot_WrongFooter_NamesTheProblem(string footer, string error) =>
        ShouldBeUnreadable(WriteEmptyStateWithoutFooter() + footer, error);

    [Fact]
    public void ReadSnapshot_HeaderOfAnotherLevel_NamesBothLevels()
    {
        var lines = WriteEmptyStateWithoutFooter().Replace("\"version\":1", "\"version\":2", StringComparison.Ordinal);
        var sha256 = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(lines)));
        var footer = "{\"end\":{\"lines\":2,\"sha256\":\"" + sha256 + "\"}}\n";

        ShouldBeUnreadable(lines + footer, "*the state is at feature level 1, but the header says 2");
    }

    [Fact]
    public void ReadSnapshot_SeveralChunks_GivesTheState()
    {
        var bytes = SampleSnapshot.Serialize(TestCluster.WithWorkers(500).Current);

        var state = SnapshotCodec.Read(new MemoryStream(bytes));

        bytes.Length.Should().BeGreaterThan(100_000, "a chunk holds about 64 KiB");
        SampleSnapshot.Serialize(state).Should().Equal(bytes);
    }

    [Fact]
    public void ReadOutcomes_TwoSegments_ReadsBoth()
    {
        var json = """{"version":1,"outcomes":[]}"""u8.ToArray();
        var second = new Segment(json.AsMemory(5), offset: 5, next: null);
        var first = new Segment(json.AsMemory(0, 5), offset: 0, next: second);
        var sequence = new ReadOnlySequence<byte>(first, 0, second, second.Memory.Length);

        CommandBatchCodec.ReadOutcomes(sequence).Should().BeEmpty();
    }

    [Fact]
    public void FindFeatureLevelError_NestedExceptions_FindsOnlyALevelThatIsTooHigh()
    {
        var tooNew = new UnreadableStateException("too new") { IsFeatureLevelTooHigh = true };
        var wrapped = new IOException("outer", new UnreadableStateException("damaged", tooNew));

        UnreadableStateException.FindFeatureLevelError(wrapped).Should().BeSameAs(tooNew);
        UnreadableStateException.FindFeatureLevelError(new UnreadableStateException("damaged")).Should().BeNull();
    }

    private static string WriteEmptyStateWithoutFooter()
    {
        var text = Encoding.UTF8.GetString(SampleSnapshot.Serialize(PlacementSnapshot.Empty));
        return text[..text.IndexOf("{\"end\":", StringComparison.Ordinal)];
    }

    private static void ShouldBeUnreadable(string snapshot, string error)
    {
        var read = () => SnapshotCodec.Read(new MemoryStream(Encoding.UTF8.GetBytes(snapshot)));

        read.Should().Throw<UnreadableStateException>().WithMessage(error);
    }

    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public Segment(ReadOnlyMemory<byte> bytes, long offset, Segment? next)
        {
            Memory = bytes;
            RunningIndex = offset;
            Next = next;
        }
    }
}
