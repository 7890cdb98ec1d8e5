using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;
using Vectron.PlacementDriver.Server.Readiness;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>An HTTP/1 request for <c>/healthz</c> or <c>/readyz</c>. Only its first line counts.</summary>
/// <param name="AsksForReadiness">True for <c>/readyz</c>, false for <c>/healthz</c>.</param>
/// <param name="WantsBody">True for GET, false for HEAD.</param>
internal readonly record struct CheckRequest(bool AsksForReadiness, bool WantsBody)
{
    private const int MaxLineBytes = 16 * 1024;
    private const int MaxHeaders = 64;

    /// <summary>Whether the request is for <c>/healthz?stale-routes</c>.</summary>
    public bool AsksForStaleRoutes { get; private init; }

    /// <summary>The values of <see cref="IntendedNode.Parameter"/>.</summary>
    public StringValues NamedNodes { get; private init; }

    /// <summary>Reads a request; null if it asks for anything else, is too large or ends early.</summary>
    public static async ValueTask<CheckRequest?> ReadAsync(PipeReader input, CancellationToken cancellationToken)
    {
        if (ParseRequestLine(await ReadLineAsync(input, cancellationToken)) is not { } request)
        {
            return null;
        }

        // Wait for the empty line that ends the headers. A client that still sends after the close loses the response.
        for (var headerCount = 0; headerCount <= MaxHeaders; headerCount++)
        {
            switch (await ReadLineAsync(input, cancellationToken))
            {
                case null:
                    return null;
                case "":
                    return request;
            }
        }

        return null;
    }

    private static CheckRequest? ParseRequestLine(string? line)
    {
        if (line?.Split(' ') is not [("GET" or "HEAD") and var method, var target, "HTTP/1.0" or "HTTP/1.1"])
        {
            return null;
        }

        // As in the routes that serve TLS, letter case and a final slash make no difference.
        var path = target.Split('?')[0];
        var query = QueryHelpers.ParseQuery(target[path.Length..]);
        var namedNodes = query.GetValueOrDefault(IntendedNode.Parameter);
        return path.ToUpperInvariant() switch
        {
            "/HEALTHZ" or "/HEALTHZ/" => new CheckRequest(AsksForReadiness: false, WantsBody: method == "GET")
            {
                AsksForStaleRoutes = query.ContainsKey(HealthSetup.StaleRoutesParameter),
                NamedNodes = namedNodes,
            },
            "/READYZ" or "/READYZ/" => new CheckRequest(AsksForReadiness: true, WantsBody: method == "GET")
            {
                NamedNodes = namedNodes,
            },
            _ => null,
        };
    }

    // Returns null if the line is too long or has no end.
    private static async ValueTask<string?> ReadLineAsync(PipeReader input, CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await input.ReadAsync(cancellationToken);
            var buffer = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, MaxLineBytes));
            if (buffer.PositionOf((byte)'\n') is { } end)
            {
                var line = Encoding.ASCII.GetString(buffer.Slice(0, end));
                input.AdvanceTo(buffer.GetPosition(1, end));
                return line.TrimEnd('\r');
            }

            input.AdvanceTo(buffer.Start, buffer.End);
            if (read.IsCompleted || buffer.Length == MaxLineBytes)
            {
                return null;
            }
        }
    }
}
