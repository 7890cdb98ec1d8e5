using Grpc.AspNetCore.Server.Model;
using Grpc.Core;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>A streaming method whose handler a test supplies. The test can also pause it in mid-message.</summary>
internal sealed class ScriptedService : IServiceMethodProvider<ScriptedService>
{
    public static readonly Method<Message, Message> Method = new(
        MethodType.DuplexStreaming, "test.Scripted", "Run", CreateMarshaller(), CreateMarshaller());

    public DuplexStreamingServerMethod<Message, Message> Handler { get; set; } = null!;

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<ScriptedService> context) =>
        context.AddDuplexStreamingMethod(
            Method, metadata: [], (_, requests, responses, call) => Handler(requests, responses, call));

    private static Marshaller<Message> CreateMarshaller() =>
        new(Serialize, context => new Message(context.PayloadAsNewBuffer()));

    private static void Serialize(Message message, SerializationContext context)
    {
        context.SetPayloadLength(message.Bytes.Length);
        var writer = context.GetBufferWriter();
        var buffer = writer.GetSpan(message.Bytes.Length);
        message.Pause?.Invoke();
        message.Bytes.Span.CopyTo(buffer);
        writer.Advance(message.Bytes.Length);
        context.Complete();
    }

    /// <summary>A request or response.</summary>
    /// <param name="Bytes">The content.</param>
    /// <param name="Pause">Runs while the serializer holds a buffer of the web server.</param>
    public sealed record Message(ReadOnlyMemory<byte> Bytes, Action? Pause = null);
}
