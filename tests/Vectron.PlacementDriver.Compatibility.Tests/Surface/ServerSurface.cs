using System.Reflection;
using System.Text.Json;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes a node's interfaces other than gRPC: HTTP paths, the state document and log events.</summary>
internal static class ServerSurface
{
    /// <summary>Describes the HTTP paths that browsers, health probes and Prometheus use.</summary>
    public static IEnumerable<(string Name, string Description)> DescribePaths(RunningServer server) =>
        server.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .SelectMany(endpoint => GetHttpMethods(endpoint).Select(method => (endpoint.RoutePattern.RawText ?? "", method)))

            // Skip the web page's private API. Also skip the routes without a leading slash: they are the fallbacks for
            // unknown gRPC calls.
            .Where(path => path.Item1.StartsWith('/') && !path.Item1.StartsWith("/ui/api/", StringComparison.Ordinal));

    /// <summary>Describes the JSON structure of /debug/state.</summary>
    public static async Task<IEnumerable<(string Name, string Description)>> DescribeStateAsync(RunningServer server)
    {
        using var http = new HttpClient();
        using var document = JsonDocument.Parse(await http.GetStringAsync(new Uri(server.Http, "/debug/state")));
        return [.. JsonShape.Of("/debug/state", document.RootElement)];
    }

    /// <summary>Describes the log events by id and name.</summary>
    public static IEnumerable<(string Name, string Description)> DescribeLogEvents() =>
        new[] { typeof(AuditLog).Assembly, typeof(IReplicationHost).Assembly }
            .SelectMany(assembly => assembly.GetTypes())
            .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            .Select(method => (method.Name, method.GetCustomAttribute<LoggerMessageAttribute>()?.EventId))
            .Where(logMethod => logMethod.EventId is not null)
            .Select(logMethod => ($"event {logMethod.EventId}", logMethod.Name))
            .Append(("category of the audit log", AuditLog.Category));

    // An endpoint that lists no HTTP methods accepts every method.
    private static IEnumerable<string> GetHttpMethods(RouteEndpoint endpoint) =>
        endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.DefaultIfEmpty("") ?? [""];
}
