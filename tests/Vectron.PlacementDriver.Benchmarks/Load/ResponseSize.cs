using System.Net;
using System.Net.Http.Headers;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>Makes a single call, to check that it succeeds and to learn the size of its response.</summary>
internal static class ResponseSize
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(10) };

    /// <summary>Returns the size of the framed response message in bytes.</summary>
    /// <exception cref="InvalidOperationException">The call ended with an unexpected status.</exception>
    public static async Task<int> MeasureAsync(string address, GrpcPayload payload, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri($"http://{address}{payload.Path}"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(payload.Message),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        request.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        using var response = await Http.SendAsync(request, cancellationToken);
        var bytes = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return GetGrpcStatus(response) == $"{(int)payload.ExpectedStatus}"
            ? bytes.Length
            : throw new InvalidOperationException($"{payload.Path} at {address} returned grpc-status {GetGrpcStatus(response)}");
    }

    private static string GetGrpcStatus(HttpResponseMessage response) =>
        response.TrailingHeaders.TryGetValues("grpc-status", out var values)
        || response.Headers.TryGetValues("grpc-status", out values)
            ? values.First()
            : "missing";
}
