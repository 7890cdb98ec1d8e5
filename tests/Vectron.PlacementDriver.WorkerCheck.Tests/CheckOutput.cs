using System.Text.Json.Nodes;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>What a run of vectron-worker-check has printed and returned.</summary>
internal sealed record CheckOutput(int ExitCode, string Output, string Error)
{
    public JsonNode Json => JsonNode.Parse(Output)!;

    /// <summary>The changes of the JSON output, each as "NUMBER VERDICT: DETAIL".</summary>
    public IEnumerable<string> Changes =>
        Json["changes"]!.AsArray().Select(item => $"{item!["change"]} {item["verdict"]}: {item["detail"]}");
}
