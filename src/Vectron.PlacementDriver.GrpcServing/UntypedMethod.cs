using Grpc.Core;

namespace Vectron.PlacementDriver.GrpcServing;

/// <summary>A unary gRPC method whose request and response have the type <see cref="object"/>.</summary>
/// <remarks>
/// A native program builds the gRPC library's generic types at run time, once for each pair of message types that it
/// binds. With the real types, that would take half of a node's start. So keep the generic code here small.
/// </remarks>
public readonly record struct UntypedMethod(Method<object, object> Method, UnaryServerMethod<object, object> Handler)
{
    /// <summary>Hides the message types of a method and its handler.</summary>
    public static UntypedMethod Of<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse> handler)
        where TRequest : class
        where TResponse : class
    {
        var requests = new Marshaller<object>(
            (request, context) => method.RequestMarshaller.ContextualSerializer((TRequest)request, context),
            method.RequestMarshaller.ContextualDeserializer);
        var responses = new Marshaller<object>(
            (response, context) => method.ResponseMarshaller.ContextualSerializer((TResponse)response, context),
            method.ResponseMarshaller.ContextualDeserializer);
        return new UntypedMethod(
            new Method<object, object>(method.Type, method.ServiceName, method.Name, requests, responses),
            (request, context) => AwaitResponseAsync(
                handler((TRequest)request, context),
                static completed => ((Task<TResponse>)completed).GetAwaiter().GetResult()));
    }

    // This method is not generic, because an async method needs several types of its own.
    private static async Task<object> AwaitResponseAsync(Task call, Func<Task, object> getResponse)
    {
        await call;
        return getResponse(call);
    }
}
