using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.WorkerCheck.Verdicts;

/// <summary>The outcome of a run, and what the user should do about it.</summary>
/// <param name="results">The changes that were asked for, and others that fail, in the order of their numbers.</param>
internal sealed class CheckSummary(IReadOnlyList<ChangeResult> results)
{
    private const string NotSafe =
        "This build is not safe to use yet: it announces full_snapshots, although a change fails or is not tested. "
        + "The driver could give up complete copies for empty ones.";

    private static readonly JsonSerializerOptions JsonOptions = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public bool AnnouncesFullSnapshots { get; init; }

    /// <summary>Whether only some changes were asked for.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The folder with the logs of the checks that did not pass, if there are any.</summary>
    public string? LogFolder { get; init; }

    public CheckExitCode ExitCode => results.Max(result => result.Verdict) switch
    {
        ChangeVerdict.Works => CheckExitCode.AllWork,
        ChangeVerdict.Fails => CheckExitCode.Fails,
        _ => CheckExitCode.Untested,
    };

    private string? Warning
    {
        get
        {
            var doubtful = results.Where(result => result.Verdict != ChangeVerdict.Works)
                .Select(result => RecommendedChange.Get(result.Change))
                .ToList();
            if (AnnouncesFullSnapshots && doubtful.Any(change => !change.IsOptional))
            {
                return NotSafe;
            }

            // An optional change is checked only if the build announces it.
            return doubtful.Find(change => change.IsOptional) is { } optional
                ? $"This build is not safe to use yet: it announces {optional.Capability}, although change "
                    + $"{optional.Number} fails or is not tested. {optional.Risk}"
                : null;
        }
    }

    public void WriteText(TextWriter text)
    {
        text.WriteLine();
        if (Warning is not null)
        {
            text.WriteLine(Warning);
        }

        if (ExitCode == CheckExitCode.AllWork)
        {
            text.WriteLine(IsPartial ? "The changes that you asked for work." : $"All {results.Count} changes work.");
        }

        WriteChanges(text, ChangeVerdict.Fails, "These changes fail. Compare your code with the manual:");
        WriteChanges(text, ChangeVerdict.Untested, "These changes are not tested. Remove the cause, and check again:");
        if (LogFolder is not null)
        {
            text.WriteLine($"The logs of the checks that did not pass are in {LogFolder}");
        }

        if (IsPartial)
        {
            text.WriteLine("A partial run clears no build. Check all changes before you use this one.");
        }

        text.WriteLine("This program cannot check your workers' settings. Start every worker with these two:");
        text.WriteLine("  VECTRON_SEGMENT_ASYNC_INDEX=0 VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0");
    }

    public string ToJson()
    {
        var changes = results.Select(JsonNode (result) => new JsonObject
        {
            ["change"] = result.Change,
            ["verdict"] = result.Verdict.ToString().ToLowerInvariant(),
            ["detail"] = result.Detail,
        });
        var summary = new JsonObject
        {
            ["changes"] = new JsonArray([.. changes]),
            ["warning"] = Warning,
            ["partial"] = IsPartial,
            ["logs"] = LogFolder,
        };
        return VisibleText.EscapeMultiline(summary.ToJsonString(JsonOptions));
    }

    private void WriteChanges(TextWriter text, ChangeVerdict verdict, string heading)
    {
        var sections = results.Where(result => result.Verdict == verdict)
            .ToLookup(result => RecommendedChange.Get(result.Change).Link, result => result.Change);
        if (sections.Count == 0)
        {
            return;
        }

        text.WriteLine(heading);
        foreach (var section in sections)
        {
            text.WriteLine($"  {string.Join(", ", section)}: {section.Key}");
        }
    }
}
