using System.Buffers.Binary;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>Records a released node's answers about the cluster's health, and serves them again without that release's program.</summary>
internal static class RecordedNode
{
    private const int FramePrefixLength = 5;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private static readonly Dictionary<string, MessageDescriptor> ResponseTypes = new(StringComparer.Ordinal)
    {
        ["GetClusterStatus"] = GetClusterStatusResponse.Descriptor,
        ["GetScheduling"] = GetSchedulingResponse.Descriptor,
        ["Watch"] = WatchResponse.Descriptor,
    };

    /// <summary>Writes each method's responses to a file.</summary>
    public static async Task RecordAsync(PlacementDriverClient client, string path)
    {
        var pictureParts = new List<IMessage>();
        await foreach (var part in client.WatchAsync(new WatchRequest { ShardHealth = true }))
        {
            pictureParts.Add(part);
            if (part.Last)
            {
                break;
            }
        }

        var recording = new JsonObject
        {
            ["GetClusterStatus"] = ToJson((await client.Admin.GetClusterStatusAsync()).Value),
            ["GetScheduling"] = ToJson((await client.Admin.GetSchedulingAsync(new GetSchedulingRequest())).Value),
            ["Watch"] = ToJson(pictureParts),
        };
        await File.WriteAllTextAsync(path, recording.ToJsonString(Indented) + "\n");
    }

    /// <summary>Starts a gRPC server on loopback that answers each call with the recorded responses of its method.</summary>
    public static async Task<WebApplication> ServeAsync(string path)
    {
        var recording = JsonElement.Parse(await File.ReadAllTextAsync(path));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        var app = builder.Build();
        app.Run(async context =>
        {
            var method = context.Request.Path.Value!.Split('/')[^1];
            context.Response.ContentType = "application/grpc";
            foreach (var response in recording.GetProperty(method).EnumerateArray())
            {
                await context.Response.Body.WriteAsync(ToFrame(JsonParser.Default.Parse(response.GetRawText(), ResponseTypes[method])));
            }

            context.Response.AppendTrailer("grpc-status", "0");
        });
        await app.StartAsync();
        return app;
    }

    private static JsonArray ToJson(params IEnumerable<IMessage> messages) => [.. messages.Select(message => JsonNode.Parse(JsonFormatter.Default.Format(message)))];

    private static byte[] ToFrame(IMessage message)
    {
        var frame = new byte[FramePrefixLength + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - FramePrefixLength);
        message.WriteTo(frame.AsSpan(FramePrefixLength));
        return frame;
    }
}
