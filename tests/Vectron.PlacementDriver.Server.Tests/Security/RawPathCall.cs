using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Grpc.Core;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Sends empty gRPC requests without normalizing the path, unlike a regular gRPC client.</summary>
internal static class RawPathCall
{
    /// <summary>Alternative spellings that the router or web server might treat as the original path.</summary>
    public static readonly Dictionary<string, Func<string, string>> UnusualSpellings = new()
    {
        ["lower case"] = path => path.ToLowerInvariant(),
        ["upper case"] = path => path.ToUpperInvariant(),
        ["lower-case first letter of the method"] = path => path.LastIndexOf('/') + 1 is var methodStart
            ? path[..methodStart] + char.ToLowerInvariant(path[methodStart]) + path[(methodStart + 1)..]
            : path,
        ["trailing slash"] = path => path + "/",
        ["leading double slash"] = path => "/" + path,
        ["double slash inside"] = path => path.Insert(path.LastIndexOf('/'), "/"),
        ["percent-encoding"] = path => path[..^1] + Uri.HexEscape(path[^1]),
        ["dot segment"] = path => "/x/.." + path,
        ["query"] = path => path + "?a=b",
    };

    /// <summary>
    /// Sends a request. Returns the gRPC status if the server refuses the request immediately, and null otherwise.
    /// </summary>
    public static async Task<StatusCode?> SendAsync(HttpClient client, Uri listener, string path)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Post,
            new Uri($"{listener.Scheme}://{listener.Authority}{path}", new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new MediaTypeHeaderValue("application/grpc") } },
        };
        request.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        // A gRPC client maps HTTP 404 to UNIMPLEMENTED:
        // https://github.com/grpc/grpc/blob/master/doc/http-grpc-status-mapping.md.
        return response.StatusCode == HttpStatusCode.NotFound ? StatusCode.Unimplemented
            : response.Headers.TryGetValues("grpc-status", out var status) ? (StatusCode)int.Parse(status.Single(), CultureInfo.InvariantCulture)
            : null;
    }
}
