using System.IO.Hashing;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

public sealed class PeerChecksumTests
{
    private readonly AppendEntriesRequest append = new()
    {
        Term = 3,
        PrevIndex = 300,
        PrevTerm = 2,
        CommitIndex = 299,
        Sequence = 9,
        Entries = { CreateEntry(2, "a=1"), CreateEntry(3, "b=2") },
    };

    [Fact]
    public void Checksum_IsTheHashOfTheOtherFields()
    {
        var expected = XxHash3.HashToUInt64(append.ToByteArray());

        PeerChecksum.Add(append).Checksum.Should().Be(expected);
        PeerChecksum.Add(append).Checksum.Should().Be(expected, "a message may be sent twice");
        PeerChecksum.IsDamaged(append).Should().BeFalse();
    }

    [Fact]
    public void Messages_HaveTheChecksumUnderOneNumber() =>
        PeerService.Descriptor.Methods
            .SelectMany(method => new[] { method.InputType, method.OutputType })
            .Append(SnapshotHeader.Descriptor)
            .Where(type => type.Fields.InDeclarationOrder().Count > 0)
            .Where(type => type.FindFieldByNumber(AppendEntriesRequest.ChecksumFieldNumber)?.Name != "checksum")
            .Select(type => type.Name)
            .Should().Equal(nameof(HelloRequest), nameof(InstallSnapshotRequest));

    [Fact]
    public void Message_WithoutAChecksum_IsDamaged() => PeerChecksum.IsDamaged(append).Should().BeTrue();

    [Fact]
    public void Message_WithFieldsThatTheReceiverDoesNotKnow_IsAccepted()
    {
        // This type knows only the first of the append's fields.
        var received = AskTermResponse.Parser.ParseFrom(PeerChecksum.Add(append).ToByteArray());

        PeerChecksum.IsDamaged(received).Should().BeFalse();
    }

    [Fact]
    public void Append_WithAnyByteChanged_IsUnreadableOrDamaged()
    {
        var sent = PeerChecksum.Add(append).ToByteArray();
        for (var position = 0; position < sent.Length; position++)
        {
            for (var flippedBits = 1; flippedBits <= byte.MaxValue; flippedBits++)
            {
                byte[] received = [.. sent];
                received[position] ^= (byte)flippedBits;
                Assert.False(IsAccepted(received), $"bits {flippedBits} of byte {position} went unnoticed");
            }
        }
    }

    private static bool IsAccepted(byte[] bytes)
    {
        AppendEntriesRequest request;
        try
        {
            request = AppendEntriesRequest.Parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException)
        {
            return false;
        }

        return !PeerChecksum.IsDamaged(request);
    }
}
