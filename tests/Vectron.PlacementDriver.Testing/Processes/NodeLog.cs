using System.Text.Json;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>
/// Finds errors in the nodes' logs. Warnings are expected: while one node is away, the others cannot reach it.
/// </summary>
public static class NodeLog
{
    /// <summary>Returns each distinct error, except those that a released program is known to log.</summary>
    public static IEnumerable<string> FindErrors(IEnumerable<DriverProcess> nodes) => nodes
        .SelectMany(node => node.OutputLines
            .Select(line => ParseError(line.Text, isReleased: line.Program != DriverProcess.CurrentProgram))
            .OfType<string>()
            .Select(error => $"node {node.NodeId}: {error}"))
        .Distinct();

    /// <summary>Returns the error in a line of output, or null if it has none.</summary>
    public static string? ParseError(string line, bool isReleased)
    {
        if (string.IsNullOrEmpty(line))
        {
            return null;
        }

        // Each log line is a JSON object. Any other output comes from a crash.
        if (line[0] != '{')
        {
            return line;
        }

        using var entry = JsonDocument.Parse(line);
        if (Get("@l") is not ("Error" or "Fatal"))
        {
            return null;
        }

        var isFromCall = Get("SourceContext") == "Grpc.AspNetCore.Server.ServerCallHandler";
        if (isReleased && isFromCall && IsKnownErrorOfReleases(Get("@x")))
        {
            return null;
        }

        // A release logs this if it stops while its readiness check waits for a read.
        var isCancelledCheck = Get("@m").StartsWith("Health check ", StringComparison.Ordinal)
            && Get("@x").StartsWith("System.Threading.Tasks.TaskCanceledException", StringComparison.Ordinal);
        if (isReleased && isCancelledCheck)
        {
            return null;
        }

        return $"{Get("@l")}: {Get("@m")} {Get("@x")}".TrimEnd();

        string Get(string name) => entry.RootElement.TryGetProperty(name, out var value) ? value.GetString()! : "";
    }

    private static bool IsKnownErrorOfReleases(string exception)
    {
        if (exception.Split('\n') is not [var message, var topFrame, ..])
        {
            return false;
        }

        return message.Split(':')[0] switch
        {
            // The caller cancelled while its request was being read.
            "System.IO.IOException" =>
                message.Contains("The client reset the request stream", StringComparison.Ordinal),

            // A deadline passed while the response was being written. This is the defect that CallDeadline prevents.
            "System.InvalidOperationException" =>
                topFrame.Contains("Microsoft.AspNetCore.Server.Kestrel.Core", StringComparison.Ordinal),

            // The node stopped while Raft was handling a call.
            "System.OperationCanceledException" or "System.Threading.Tasks.TaskCanceledException" =>
                exception.Contains("at DotNext.", StringComparison.Ordinal),
            _ => false,
        };
    }
}
