using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vectron.PlacementDriver.Compatibility.Tests.Surface;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>Calls every read method of the API and collects the responses as JSON.</summary>
internal sealed class ReadApiCaller(CallInvoker invoker, IReadOnlyDictionary<string, string[]> valuesByFieldName)
{
    private static readonly string[] ReadMethodPrefixes = ["Get", "List", "Describe"];

    // Skip these calls: their responses depend on the node and the time, or contain only human-readable text.
    private static readonly string[] SkippedMethods = ["GetLeader", "GetClusterStatus", "GetProgress"];

    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));

    private static readonly Marshaller<byte[]> BytesMarshaller = Marshallers.Create(bytes => bytes, bytes => bytes);

    /// <summary>
    /// Calls each method with an empty request. If the request has a field for a collection or a worker, the method is
    /// also called once for each collection or worker.
    /// </summary>
    /// <returns>The responses, keyed by method and request.</returns>
    public async Task<JsonObject> CallAllAsync()
    {
        var responses = new JsonObject();
        foreach (var method in GetReadMethods().OrderBy(method => method.FullName, StringComparer.Ordinal))
        {
            foreach (var request in CreateRequests(method.InputType))
            {
                responses[$"{method.Name} {request}"] = await CallAsync(method, request);
            }
        }

        return responses;
    }

    private static IEnumerable<MethodDescriptor> GetReadMethods() => ProtocolSurface.GetFileDescriptors()
        .SelectMany(file => file.Services).SelectMany(service => service.Methods)
        .Where(method => method.Service.File.Package != "vectron.placementdriver.peer.v1"
            && !method.IsServerStreaming
            && !SkippedMethods.Contains(method.Name)
            && ReadMethodPrefixes.Any(prefix => method.Name.StartsWith(prefix, StringComparison.Ordinal)));

    // Returns an empty request, plus one per collection or worker if the request type has a field for it.
    private IEnumerable<IMessage> CreateRequests(MessageDescriptor type) => type.Fields.InDeclarationOrder()
        .Where(field => valuesByFieldName.ContainsKey(field.Name))
        .SelectMany(field => valuesByFieldName[field.Name].Select(value => $"{{\"{field.JsonName}\":{JsonSerializer.Serialize(value)}}}"))
        .Prepend("{}")
        .Select(type.Parser.ParseJson);

    private async Task<JsonNode?> CallAsync(MethodDescriptor method, IMessage request)
    {
        var call = new Method<byte[], byte[]>(MethodType.Unary, method.Service.FullName, method.Name, BytesMarshaller, BytesMarshaller);
        try
        {
            var response = await invoker.AsyncUnaryCall(call, null, new CallOptions(deadline: DateTime.UtcNow.AddMinutes(1)), request.ToByteArray());
            return RemoveSettingDescriptions(JsonNode.Parse(Formatter.Format(method.OutputType.Parser.ParseFrom(response))));
        }
        catch (RpcException error)
        {
            return error.StatusCode.ToString();
        }
    }

    // The descriptions of settings are not compared, because they may be reworded between releases.
    private static JsonNode? RemoveSettingDescriptions(JsonNode? response)
    {
        foreach (var setting in response?["settings"] as JsonArray ?? [])
        {
            _ = setting!.AsObject().Remove("description");
        }

        return response;
    }
}
