using System.Buffers;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using WireType = Google.Protobuf.WireFormat.WireType;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// Parses a heartbeat with the same result as the generated parser. A heartbeat has two small messages for each
/// replica, and the library spends most of its time on entering and leaving them. So this class reads those itself, and
/// leaves all other fields, and anything unusual, to the library.
/// </summary>
internal static class HeartbeatParser
{
    private const int TagTypeBits = 3;

    private static readonly uint LeaderTag =
        WireFormat.MakeTag(HeartbeatRequest.ShardLeaderInfoFieldNumber, WireType.LengthDelimited);

    private static readonly uint ProgressTag =
        WireFormat.MakeTag(HeartbeatRequest.ShardProgressFieldNumber, WireType.LengthDelimited);

    /// <summary>Parses a request.</summary>
    /// <exception cref="InvalidProtocolBufferException">The bytes are not a valid message.</exception>
    public static HeartbeatRequest Parse(in ReadOnlySequence<byte> payload) =>
        TryParse(payload) ?? HeartbeatRequest.Parser.ParseFrom(payload);

    /// <summary>Returns null if the message is damaged, or if a replica's report has a field that is unknown.</summary>
    internal static HeartbeatRequest? TryParse(in ReadOnlySequence<byte> payload)
    {
        var buffer = ArrayPool<byte>.Shared.Rent((int)payload.Length);
        try
        {
            var message = buffer.AsSpan(0, (int)payload.Length);
            payload.CopyTo(message);
            return TryParseInPlace(message);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // The fields that the library will parse are gathered at the start of the message.
    private static HeartbeatRequest? TryParseInPlace(Span<byte> message)
    {
        var request = new HeartbeatRequest();
        var gatheredLength = 0;
        ReadOnlySpan<byte> remaining = message;
        while (!remaining.IsEmpty)
        {
            var fieldStart = remaining;
            if (!WireReader.TryReadField(ref remaining, out var tag, out var content))
            {
                return null;
            }

            if (tag != LeaderTag && tag != ProgressTag)
            {
                var field = fieldStart[..^remaining.Length];
                field.CopyTo(message[gatheredLength..]);
                gatheredLength += field.Length;
            }
            else if (!TryAddReport(request, tag, content))
            {
                return null;
            }
        }

        request.MergeFrom(message[..gatheredLength]);
        return request;
    }

    private static bool TryAddReport(HeartbeatRequest request, uint tag, ReadOnlySpan<byte> content)
    {
        var shardId = ReadNumberField(ref content, ShardLeaderInfo.ShardIdFieldNumber);
        if (tag == LeaderTag)
        {
            var leaderId = ReadNumberField(ref content, ShardLeaderInfo.LeaderIdFieldNumber);
            request.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shardId, LeaderId = leaderId });
            return content.IsEmpty;
        }

        var index = ReadNumberField(ref content, ShardProgressInfo.AppliedIndexFieldNumber);
        var epoch = ReadNumberField(ref content, ShardProgressInfo.ShardEpochFieldNumber);
        request.ShardProgress.Add(
            new ShardProgressInfo { ShardId = shardId, AppliedIndex = index, ShardEpoch = epoch });
        return content.IsEmpty;
    }

    // Consumes the field if it comes next and is intact. Otherwise it returns 0, the value of an omitted field.
    private static ulong ReadNumberField(ref ReadOnlySpan<byte> content, int fieldNumber)
    {
        if (content.IsEmpty || content[0] != fieldNumber << TagTypeBits)
        {
            return 0;
        }

        var remaining = content[1..];
        if (!WireReader.TryReadVarint(ref remaining, out var number))
        {
            return 0;
        }

        content = remaining;
        return number;
    }
}
