using System.Buffers;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>
/// Reads one worker's heartbeat responses. They are long and seldom change, so it compares their bytes in place, and
/// parses only a new list. The generated parser would take too much processor time from the nodes.
/// </summary>
internal sealed class AssignmentReader
{
    private byte[] lastJson = [];
    private List<AssignedShard> shards = [];

    /// <summary>Creates the heartbeat call of one worker, with a reader of its own.</summary>
    public static Method<HeartbeatRequest, IReadOnlyList<AssignedShard>> CreateHeartbeatMethod() => new(
        MethodType.Unary,
        PlacementService.Descriptor.FullName,
        nameof(PlacementService.PlacementServiceClient.Heartbeat),
        Marshallers.Create(request => request.ToByteArray(), bytes => HeartbeatRequest.Parser.ParseFrom(bytes)),
        Marshallers.Create((_, _) => throw new NotSupportedException(), new AssignmentReader().Read));

    /// <summary>Returns the assigned shards. The result is the same object until the list changes.</summary>
    /// <exception cref="RpcException">The driver refused the heartbeat.</exception>
    public IReadOnlyList<AssignedShard> Read(DeserializationContext context)
    {
        var payload = context.PayloadAsReadOnlySequence();
        var buffer = ArrayPool<byte>.Shared.Rent(context.PayloadLength);
        try
        {
            payload.CopyTo(buffer);
            var json = FindList(buffer, context.PayloadLength);
            if (!json.SequenceEqual(lastJson))
            {
                shards = ParseList(json);
                lastJson = json.ToArray();
            }

            return shards;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // The fields may come in any order.
    private static ReadOnlySpan<byte> FindList(byte[] response, int length)
    {
        var isAccepted = false;
        ReadOnlySpan<byte> message = [];
        using var input = new CodedInputStream(response, 0, length);
        while (!input.IsAtEnd)
        {
            var fieldNumber = WireFormat.GetTagFieldNumber(input.ReadTag());
            if (fieldNumber == HeartbeatResponse.OkFieldNumber)
            {
                isAccepted = input.ReadBool();
                continue;
            }

            if (fieldNumber == HeartbeatResponse.MessageFieldNumber)
            {
                message = ReadLengthDelimited(response.AsSpan((int)input.Position));
            }

            input.SkipLastField();
        }

        return isAccepted
            ? message
            : throw new RpcException(new Status(StatusCode.FailedPrecondition, Encoding.UTF8.GetString(message)));
    }

    // Protobuf writes a length in groups of seven bits, and sets the high bit of every byte but the last.
    private static ReadOnlySpan<byte> ReadLengthDelimited(ReadOnlySpan<byte> field)
    {
        var length = 0;
        for (var i = 0; ; i++)
        {
            length |= (field[i] & 0x7F) << (7 * i);
            if (field[i] < 0x80)
            {
                return field.Slice(i + 1, length);
            }
        }
    }

    private static List<AssignedShard> ParseList(ReadOnlySpan<byte> json)
    {
        var list = new List<AssignedShard>();
        var reader = new Utf8JsonReader(json);
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("shard_info"u8))
            {
                reader.Read();
                list.Add(ParseShard(ref reader));
            }
        }

        return list;
    }

    private static AssignedShard ParseShard(ref Utf8JsonReader reader)
    {
        var (id, epoch) = (0UL, 0UL);
        var replicas = new List<ulong>();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.ValueSpan;
            reader.Read();
            if (name.SequenceEqual("shard_id"u8))
            {
                id = reader.GetUInt64();
            }
            else if (name.SequenceEqual("epoch"u8))
            {
                epoch = reader.GetUInt64();
            }
            else if (name.SequenceEqual("replicas"u8))
            {
                while (reader.Read() && reader.TokenType == JsonTokenType.Number)
                {
                    replicas.Add(reader.GetUInt64());
                }
            }
            else
            {
                reader.Skip();
            }
        }

        return new AssignedShard(id, epoch, [.. replicas]);
    }
}
