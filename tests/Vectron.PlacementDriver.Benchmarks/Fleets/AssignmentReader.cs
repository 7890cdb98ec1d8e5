using System.Buffers;
using System.Text.Json;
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

    // The field "ok" with the value true, and the tag of the field "message".
    private static ReadOnlySpan<byte> AcceptedPrefix => [0x08, 0x01, 0x12];

    /// <summary>Returns the assigned shards. The result is the same object until the list changes.</summary>
    /// <exception cref="RpcException">The driver refused the heartbeat.</exception>
    public IReadOnlyList<AssignedShard> Read(DeserializationContext context)
    {
        var payload = context.PayloadAsReadOnlySequence();
        var response = payload.IsSingleSegment ? payload.FirstSpan : payload.ToArray();
        if (!response.StartsWith(AcceptedPrefix))
        {
            var reason = HeartbeatResponse.Parser.ParseFrom(response).Message;
            throw new RpcException(new Status(StatusCode.FailedPrecondition, reason));
        }

        var json = ReadLengthDelimited(response[AcceptedPrefix.Length..]);
        if (!json.SequenceEqual(lastJson))
        {
            shards = ParseList(json);
            lastJson = json.ToArray();
        }

        return shards;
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
