using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Calls the placement service over plain HTTP/2, so that a test controls every byte and sees every header.</summary>
internal static class RawCall
{
    private const int FrameHeaderLength = 5;

    /// <summary>Sends the body as it is, and returns the complete response with its trailers.</summary>
    public static async Task<HttpResponseMessage> SendAsync(Uri server, string method, byte[] body, params (string Name, string Value)[] headers)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(server, $"/{PlacementService.Descriptor.FullName}/{method}"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(body),
        };
        request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/grpc");
        request.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        foreach (var (name, value) in headers)
        {
            request.Headers.Add(name, value);
        }

        return await http.SendAsync(request);
    }

    /// <summary>Reads the status from the trailers, or from the headers of a trailers-only response.</summary>
    public static Status GetStatus(HttpResponseMessage response)
    {
        HttpHeaders trailers = response.Headers.Contains("grpc-status") ? response.Headers : response.TrailingHeaders;
        return new Status(
            Enum.Parse<StatusCode>(trailers.GetValues("grpc-status").Single()),
            trailers.TryGetValues("grpc-message", out var message) ? message.Single() : "");
    }

    public static byte[] CreateFrame(IMessage message) => CreateFrame(message.ToByteArray());

    public static byte[] CreateFrame(byte[] message, byte compressedFlag = 0)
    {
        var frame = new byte[FrameHeaderLength + message.Length];
        frame[0] = compressedFlag;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        message.CopyTo(frame, FrameHeaderLength);
        return frame;
    }
}
