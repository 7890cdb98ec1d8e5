using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vectron.PlacementDriver.Compatibility.Tests.Surface;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>Makes every read call of the API and collects the answers as JSON.</summary>
internal sealed class ReadCalls(CallInvoker invoker, IReadOnlyDictionary<string, string[]> subjects)
{
    private static readonly string[] Verbs = ["Get", "List", "Describe"];

    // Skip these calls: their answers depend on the node and the time, or contain only human-readable text.
    private static readonly string[] SkippedMethods = ["GetLeader", "GetClusterStatus", "GetProgress"];

    private static readonly JsonFormatter Formatter = new(JsonFormatter.Settings.Default.WithFormatDefaultValues(true));

    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(bytes => bytes, bytes => bytes);

    /// <summary>Makes each call once for every collection or worker that it accepts.</summary>
    /// <returns>The answers, keyed by method and request.</returns>
    public async Task<JsonObject> AskAllAsync()
    {
        var answers = new JsonObject();
        foreach (var method in Methods().OrderBy(method => method.FullName, StringComparer.Ordinal))
        {
            foreach (var request in Requests(method.InputType))
            {
                answers[$"{method.Name} {request}"] = await AskAsync(method, request);
            }
        }

        return answers;
    }

    private static IEnumerable<MethodDescriptor> Methods() => ProtocolSurface.Files()
        .SelectMany(file => file.Services).SelectMany(service => service.Methods)
        .Where(method => method.Service.File.Package != "vectron.placementdriver.peer.v1"
            && !method.IsServerStreaming
            && !SkippedMethods.Contains(method.Name)
            && Verbs.Any(verb => method.Name.StartsWith(verb, StringComparison.Ordinal)));

    // One empty request, plus one for each collection or worker that the request can name.
    private IEnumerable<IMessage> Requests(MessageDescriptor type) => type.Fields.InDeclarationOrder()
        .Where(field => subjects.ContainsKey(field.Name))
        .SelectMany(field => subjects[field.Name].Select(value => $"{{\"{field.JsonName}\":{JsonSerializer.Serialize(value)}}}"))
        .Prepend("{}")
        .Select(type.Parser.ParseJson);

    private async Task<JsonNode?> AskAsync(MethodDescriptor method, IMessage request)
    {
        var call = new Method<byte[], byte[]>(MethodType.Unary, method.Service.FullName, method.Name, Bytes, Bytes);
        try
        {
            var answer = await invoker.AsyncUnaryCall(call, null, new CallOptions(deadline: DateTime.UtcNow.AddMinutes(1)), request.ToByteArray());
            return WithoutDescriptions(JsonNode.Parse(Formatter.Format(method.OutputType.Parser.ParseFrom(answer))));
        }
        catch (RpcException error)
        {
            return error.StatusCode.ToString();
        }
    }

    // The descriptions of settings may be reworded.
    private static JsonNode? WithoutDescriptions(JsonNode? answer)
    {
        foreach (var setting in answer?["settings"] as JsonArray ?? [])
        {
            _ = setting!.AsObject().Remove("description");
        }

        return answer;
    }
}
