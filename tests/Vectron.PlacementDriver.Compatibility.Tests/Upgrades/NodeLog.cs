using System.Text.Json;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Finds errors in the nodes' logs. Warnings are expected: while one node is being replaced, the others cannot reach
/// it.
/// </summary>
internal static class NodeLog
{
    /// <summary>Returns each distinct error.</summary>
    public static IEnumerable<string> FindErrors(IEnumerable<DriverProcess> nodes) => nodes
        .SelectMany(node => node.Output.Split('\n').Select(line => (node.NodeId, Problem: ParseError(line))))
        .Where(found => found.Problem is not null)
        .Select(found => $"node {found.NodeId}: {found.Problem}")
        .Distinct();

    // Each log line is a JSON object. Any other output comes from a crash.
    private static string? ParseError(string line)
    {
        if (line.Length == 0)
        {
            return null;
        }

        if (line[0] != '{')
        {
            return line;
        }

        using var entry = JsonDocument.Parse(line);
        if (!entry.RootElement.TryGetProperty("@l", out var level) || level.GetString() is not ("Error" or "Fatal"))
        {
            return null;
        }

        var exception = entry.RootElement.TryGetProperty("@x", out var exceptionProperty) ? exceptionProperty.GetString()! : "";
        return IsInterruptedCall(entry.RootElement, exception)
            ? null
            : $"{level.GetString()}: {entry.RootElement.GetProperty("@m").GetString()} {exception}".TrimEnd();
    }

    // A node that runs a released version logs an error in three harmless cases, which occur on busy machines: the
    // caller cancels while its request is being read, a call's deadline expires while the response is being written, or
    // the node stops while Raft is handling a call.
    private static bool IsInterruptedCall(JsonElement entry, string exception) =>
        entry.TryGetProperty("SourceContext", out var source) && source.ValueEquals("Grpc.AspNetCore.Server.ServerCallHandler")
        && exception.Split('\n') is [var message, var topFrame, ..]
        && message.Split(':')[0] switch
        {
            "System.IO.IOException" => message.Contains("The client reset the request stream", StringComparison.Ordinal),
            "System.InvalidOperationException" => topFrame.Contains("Microsoft.AspNetCore.Server.Kestrel.Core", StringComparison.Ordinal),
            "System.OperationCanceledException" or "System.Threading.Tasks.TaskCanceledException" => exception.Contains("at DotNext.", StringComparison.Ordinal),
            _ => false,
        };
}
