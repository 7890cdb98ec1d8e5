using System.Buffers;
using System.ComponentModel;
using Google.Protobuf;

namespace Vectron.PlacementDriver.Protocol.V1;

public sealed partial class HeartbeatResponse
{
    /// <summary>
    /// Creates a response whose <see cref="Message"/> is already encoded, so that sending it merely copies the bytes.
    /// The result and its clones hold them as an unknown field, so use them only as a server's responses.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static HeartbeatResponse WithUtf8Message(ReadOnlyMemory<byte> message)
    {
        var value = UnsafeByteOperations.UnsafeWrap(message);
        var size = CodedOutputStream.ComputeTagSize(MessageFieldNumber) + CodedOutputStream.ComputeBytesSize(value);
        var buffer = ArrayPool<byte>.Shared.Rent(size);
        using var output = new CodedOutputStream(buffer);
        output.WriteTag(MessageFieldNumber, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(value);

        using var input = new CodedInputStream(buffer, 0, size);
        _ = input.ReadTag();
        var response = new HeartbeatResponse { _unknownFields = UnknownFieldSet.MergeFieldFrom(null, input) };
        ArrayPool<byte>.Shared.Return(buffer);
        return response;
    }
}
