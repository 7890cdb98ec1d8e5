using System.Buffers;
using System.ComponentModel;
using Google.Protobuf;

namespace Vectron.PlacementDriver.Protocol.V1;

public sealed partial class HeartbeatResponse
{
    // The shared pool would keep a buffer of every size for each thread, which fills a small heap if lists are long.
    private static readonly ArrayPool<byte> Buffers =
        ArrayPool<byte>.Create(maxArrayLength: 2 << 20, maxArraysPerBucket: 1);

    /// <summary>
    /// Creates a response whose <see cref="Message"/> is already encoded, so that sending it merely copies the bytes.
    /// The result and its clones hold them as an unknown field, so use them only as a server's responses.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static HeartbeatResponse WithUtf8Message(ReadOnlyMemory<byte> message)
    {
        var value = UnsafeByteOperations.UnsafeWrap(message);
        var size = CodedOutputStream.ComputeTagSize(MessageFieldNumber) + CodedOutputStream.ComputeBytesSize(value);
        var buffer = Buffers.Rent(size);
        using var output = new CodedOutputStream(buffer);
        output.WriteTag(MessageFieldNumber, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(value);

        using var input = new CodedInputStream(buffer, 0, size);
        _ = input.ReadTag();
        var response = new HeartbeatResponse { _unknownFields = UnknownFieldSet.MergeFieldFrom(null, input) };
        Buffers.Return(buffer);
        return response;
    }
}
