using System.Collections.Frozen;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Probing;

/// <summary>One RPC of the service, callable with messages whose type is known only at run time.</summary>
internal sealed class PlacementMethod
{
    private static readonly FrozenDictionary<string, PlacementMethod> ByName =
        PlacementService.Descriptor.Methods.ToFrozenDictionary(
            method => method.Name, method => new PlacementMethod(method), StringComparer.Ordinal);

    private readonly MethodDescriptor descriptor;

    private PlacementMethod(MethodDescriptor descriptor)
    {
        this.descriptor = descriptor;
        Rpc = new Method<IMessage, IMessage>(
            MethodType.Unary,
            descriptor.Service.FullName,
            descriptor.Name,
            CreateMarshaller(descriptor.InputType),
            CreateMarshaller(descriptor.OutputType));
    }

    /// <summary>The name, as in the service definition.</summary>
    public string Name => descriptor.Name;

    /// <summary>The gRPC method, for use with a call invoker.</summary>
    public Method<IMessage, IMessage> Rpc { get; }

    /// <summary>Finds an RPC; null if the service has no RPC with that name.</summary>
    public static PlacementMethod? Find(string name) => ByName.GetValueOrDefault(name);

    /// <summary>Reads a request from proto JSON.</summary>
    /// <exception cref="InvalidProtocolBufferException">The text is not a request of this RPC.</exception>
    public IMessage ParseRequest(string json) => JsonParser.Default.Parse(json, descriptor.InputType);

    /// <summary>Reads a response from proto JSON.</summary>
    /// <exception cref="InvalidProtocolBufferException">The text is not a response of this RPC.</exception>
    public IMessage ParseResponse(string json) => JsonParser.Default.Parse(json, descriptor.OutputType);

    private static Marshaller<IMessage> CreateMarshaller(MessageDescriptor type) =>
        Marshallers.Create(message => message.ToByteArray(), bytes => type.Parser.ParseFrom(bytes));
}
