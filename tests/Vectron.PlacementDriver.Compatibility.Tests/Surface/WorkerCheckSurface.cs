using System.CommandLine.Completions;
using System.Text.Json;
using Vectron.PlacementDriver.WorkerCheck;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes what scripts use of vectron-worker-check.</summary>
internal static class WorkerCheckSurface
{
    private const string Name = "vectron-worker-check";

    public static IEnumerable<(string Name, string Description)> DescribeCommandLine()
    {
        var root = new CheckCommand().Build();
        var optionValues = root.Options.SelectMany(option =>
            option.GetCompletions(CompletionContext.Empty).Select(value => $"{option.Name} {value.Label}"));
        var acceptedWords = RecommendedChange.All.Select(change => $"{change.Number}")
            .Concat(optionValues)
            .Where(words => root.Parse($"PROGRAM {words}").Errors.Count == 0);
        return
        [
            .. CommandLineSurface.Describe(root, Name),
            .. acceptedWords.Select(words => ($"{Name} PROGRAM {words}", "accepted")),
        ];
    }

    public static IEnumerable<(string Name, string Description)> DescribeExitCodes() =>
        Enum.GetValues<CheckExitCode>().Select(code => ($"{Name} {(int)code}", code.ToString()));

    public static IEnumerable<(string Name, string Description)> DescribeReport()
    {
        // This summary has every verdict, and no property that is null.
        ChangeResult[] results = [.. Enum.GetValues<ChangeVerdict>().Select(each => new ChangeResult(1, each, ""))];
        var summary = new CheckSummary(results) { AnnouncesFullSnapshots = true, LogFolder = "logs" };
        var json = JsonElement.Parse(summary.ToJson());
        var verdicts = json.GetProperty("changes").EnumerateArray().Select(change => change.GetProperty("verdict"));
        return
        [
            .. JsonShape.Of(Name, json),
            .. verdicts.Select(verdict => ($"{Name}.changes[].verdict", $"can be {verdict}")),
        ];
    }
}
