using System.Buffers;
using Grpc.Core;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Makes a marshaller create an empty message of its type.</summary>
internal sealed class EmptyPayload : DeserializationContext
{
    /// <inheritdoc/>
    public override int PayloadLength => 0;

    /// <inheritdoc/>
    public override ReadOnlySequence<byte> PayloadAsReadOnlySequence() => ReadOnlySequence<byte>.Empty;
}
