using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.State;
using WireType = Google.Protobuf.WireFormat.WireType;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Counts the entries of a request before it is parsed. A limit on its size is not enough: an empty entry takes two
/// bytes on the wire, but hundreds once it is parsed and written to the log.
/// </summary>
internal sealed class RequestScanner
{
    /// <summary>A list may always have this many entries. Fewer shards fit into an assignment list of 4 MiB.</summary>
    public const int BaseLimit = 20_000;

    // A shard has up to seven members, and one more during a move.
    private const int NestedEntriesPerEntry = 8;

    // A newer client may add fields to each entry, and the parser keeps them.
    private const int UnknownFieldsPerEntry = 4;

    private readonly Dictionary<FieldDescriptor, int> entryCounts = [];
    private readonly long limit;
    private int unknownFieldCount;

    private RequestScanner(long limit) => this.limit = limit;

    /// <summary>Whether a request is long enough to have too many entries. Each takes at least a byte.</summary>
    public static bool NeedsScan(int requestBytes) => requestBytes > BaseLimit;

    /// <summary>Refuses a request that has too many entries.</summary>
    /// <exception cref="RpcException">There are too many entries, or they cannot be counted.</exception>
    public static void Scan(in ReadOnlySequence<byte> payload, MessageDescriptor type, PlacementSnapshot state)
    {
        var buffer = ArrayPool<byte>.Shared.Rent((int)payload.Length);
        try
        {
            payload.CopyTo(buffer);
            var scanner = new RequestScanner(BaseLimit + FindLongestList(state));
            scanner.ScanMessage(buffer.AsSpan(0, (int)payload.Length), type, isInList: false);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // Some workers accept lists above 4 MiB, and an operator may name every worker.
    private static int FindLongestList(PlacementSnapshot state)
    {
        var longest = state.Workers.Count;
        foreach (var worker in state.Workers.Values)
        {
            // A search-only worker reports deleted shards until it gets its next list.
            var shardCount = Math.Max(AssignmentCache.CountShards(state, worker), worker.Copies.Count);
            longest = Math.Max(longest, shardCount);
        }

        return longest;
    }

    private static WireType GetWireType(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message or FieldType.String or FieldType.Bytes => WireType.LengthDelimited,
        FieldType.Float or FieldType.Fixed32 or FieldType.SFixed32 => WireType.Fixed32,
        FieldType.Double or FieldType.Fixed64 or FieldType.SFixed64 => WireType.Fixed64,
        _ => WireType.Varint,
    };

    private static RpcException CreateDamageError(MessageDescriptor type) => new(new Status(
        StatusCode.Unknown, $"the request is not a valid message: a field of {type.Name} is truncated or malformed"));

    // No request type contains itself, so the recursion is only as deep as the protocol's types.
    private void ScanMessage(ReadOnlySpan<byte> remaining, MessageDescriptor type, bool isInList)
    {
        while (!remaining.IsEmpty)
        {
            if (!WireReader.TryReadField(ref remaining, out var tag, out var content))
            {
                throw CreateDamageError(type);
            }

            var field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            var wireType = WireFormat.GetTagWireType(tag);
            if (field is not null && wireType == GetWireType(field))
            {
                ScanValue(content, field, isInList);
            }
            else if (field is { IsRepeated: true } && wireType == WireType.LengthDelimited)
            {
                var count = WireReader.CountPackedNumbers(content, GetWireType(field)) ?? throw CreateDamageError(type);
                CountEntries(field, count, isInList);
            }
            else
            {
                CountUnknownField();
            }
        }
    }

    private void ScanValue(ReadOnlySpan<byte> content, FieldDescriptor field, bool isInList)
    {
        if (field.IsRepeated)
        {
            CountEntries(field, 1, isInList);
        }

        if (field.FieldType == FieldType.Message)
        {
            ScanMessage(content, field.MessageType, isInList || field.IsRepeated);
        }
    }

    // The nested lists of a field count together, because limits for each of them would multiply.
    private void CountEntries(FieldDescriptor field, int count, bool isInList)
    {
        ref var total = ref CollectionsMarshal.GetValueRefOrAddDefault(entryCounts, field, out _);
        total += count;
        var maxEntries = isInList ? limit * NestedEntriesPerEntry : limit;
        if (total > maxEntries)
        {
            throw RpcStatus.InvalidArgument(
                $"the request has too many entries in {field.Name}: at most {maxEntries} are allowed");
        }
    }

    private void CountUnknownField()
    {
        var maxFields = limit * UnknownFieldsPerEntry;
        if (++unknownFieldCount > maxFields)
        {
            throw RpcStatus.InvalidArgument(
                $"the request has too many unknown fields: at most {maxFields} are allowed");
        }
    }
}
