using System.Text;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

public sealed class SnapshotCodecTests
{
    private static readonly byte[] SampleBytes = SampleSnapshot.Serialize(SampleSnapshot.FullyPopulated);

    [Fact]
    public void Read_EmptyState_GivesEmptyState() =>
        SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(PlacementSnapshot.Empty)))
            .Should().BeEquivalentTo(PlacementSnapshot.Empty);

    [Fact]
    public void Hash_State_IsTheSha256OfItsBytes() =>
        SnapshotCodec.ComputeHash(SampleSnapshot.FullyPopulated)
            .Should().Be(Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(SampleBytes)));

    [Fact]
    public void Read_StreamThatGivesOneByteAtATime_GivesTheState() =>
        SampleSnapshot.Serialize(SnapshotCodec.Read(new OneByteAtATimeStream(SampleBytes))).Should().Equal(SampleBytes);

    [Fact]
    [Trait("Category", "Long")]
    public void Read_TruncatedOrFlippedAtEveryThirteenthByte_Throws() => ShouldRefuseDamage(step: 13);

    [Fact]
    [Trait("Category", "Long")]
    public void Read_TruncatedOrFlippedAtAnyByte_Throws() => ShouldRefuseDamage(step: 1);

    [Fact]
    public void Read_NewerVersion_ReportsTheUnsupportedVersion()
    {
        var newer = Encoding.UTF8.GetString(SampleBytes)
            .Replace("{\"version\":1,", "{\"version\":99,\"feature\":[],", StringComparison.Ordinal);

        FluentActions.Invoking(() => SnapshotCodec.Read(new MemoryStream(Encoding.UTF8.GetBytes(newer))))
            .Should().Throw<UnreadableStateException>().WithMessage("*written by a newer version*format is 99*");
    }

    [Fact]
    public void Read_DamagedLine_NamesLineAndPosition()
    {
        var lines = Encoding.UTF8.GetString(SampleBytes).Split('\n');
        lines[2] = lines[2][..^1];

        FluentActions.Invoking(() => SnapshotCodec.Read(new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines)))))
            .Should().Throw<UnreadableStateException>()
            .WithMessage($"snapshot: line 3 (byte {lines[0].Length + lines[1].Length + 2}) is damaged*");
    }

    [Fact]
    public void Read_TrailingBytes_Throws() =>
        FluentActions.Invoking(() => SnapshotCodec.Read(new MemoryStream([.. SampleBytes, .. "{}\n"u8])))
            .Should().Throw<UnreadableStateException>();

    private static void ShouldRefuseDamage(int step)
    {
        for (var position = 0; position < SampleBytes.Length; position += step)
        {
            FluentActions.Invoking(() => SnapshotCodec.Read(new MemoryStream(SampleBytes, 0, position)))
                .Should().Throw<UnreadableStateException>("the snapshot ends before byte {0}", position);

            var damaged = (byte[])SampleBytes.Clone();
            damaged[position] ^= (byte)(1 << (position % 8));
            FluentActions.Invoking(() => SnapshotCodec.Read(new MemoryStream(damaged)))
                .Should().Throw<UnreadableStateException>("byte {0} is damaged", position);
        }
    }

    private sealed class OneByteAtATimeStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override int Read(byte[] buffer, int offset, int count) => base.Read(buffer, offset, Math.Min(count, 1));
    }
}
