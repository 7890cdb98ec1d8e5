using System.Buffers.Binary;
using Google.Protobuf;
using Grpc.Core;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>A gRPC request: its path and its framed message.</summary>
/// <param name="Path">The path of the URL: /package.Service/Method.</param>
/// <param name="Message">The framed message: a zero byte, a four-byte length, then the message.</param>
internal sealed record GrpcPayload(string Path, byte[] Message)
{
    private const int FrameHeaderBytes = 5;

    /// <summary>The status that the call must end with.</summary>
    public StatusCode ExpectedStatus { get; init; }

    /// <summary>Creates a request for a method of the placement service.</summary>
    public static GrpcPayload ForPlacementService(string method, IMessage request) =>
        new($"/vectron.placementdriver.v1.PlacementService/{method}", AddFrameHeader(request.ToByteArray()));

    /// <summary>
    /// Creates an etcd KV.Put request with a small value. Fields 1 and 2 of PutRequest are the key and the value.
    /// </summary>
    public static GrpcPayload EtcdPut() => new("/etcdserverpb.KV/Put", AddFrameHeader(EncodeKeyAndValue("key1"u8, "twenty-eight bytes of a value"u8)));

    /// <summary>Creates an etcd KV.Range request for one key. Such reads are linearizable by default.</summary>
    public static GrpcPayload EtcdRange() => new("/etcdserverpb.KV/Range", AddFrameHeader(EncodeKeyAndValue("key1"u8, default)));

    private static byte[] EncodeKeyAndValue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        using var bytes = new MemoryStream();
        using (var output = new CodedOutputStream(bytes, leaveOpen: true))
        {
            output.WriteTag(1, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(ByteString.CopyFrom(key));
            if (!value.IsEmpty)
            {
                output.WriteTag(2, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(ByteString.CopyFrom(value));
            }
        }

        return bytes.ToArray();
    }

    private static byte[] AddFrameHeader(byte[] message)
    {
        var framed = new byte[FrameHeaderBytes + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        message.CopyTo(framed, FrameHeaderBytes);
        return framed;
    }
}
