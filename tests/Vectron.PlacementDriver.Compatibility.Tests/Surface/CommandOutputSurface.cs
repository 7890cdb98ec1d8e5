using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// Describes the exit code and JSON output of each vectron-pd command, based on the recorded runs that
/// <c>CommandGoldenTests</c> checks.
/// </summary>
internal static partial class CommandOutputSurface
{
    private const string ExitCodePrefix = "exit code ";

    public static IEnumerable<(string Name, string Is)> Describe() =>
        Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "CommandRuns"), "*.txt").SelectMany(Describe);

    private static IEnumerable<(string, string)> Describe(string file)
    {
        var run = Path.GetFileNameWithoutExtension(file);
        var lines = File.ReadAllLines(file);
        if (lines is [var first, ..] && first.StartsWith(ExitCodePrefix, StringComparison.Ordinal))
        {
            yield return ($"{run} ends with", first[ExitCodePrefix.Length..]);
        }

        if (!run.EndsWith("-json", StringComparison.Ordinal))
        {
            yield break;
        }

        // Values that vary between runs, including numbers, were replaced by placeholders in angle brackets.
        var output = string.Join('\n', lines.Skip(1).TakeWhile(line => !line.StartsWith("---", StringComparison.Ordinal)));
        foreach (var document in Parse(UnquotedPlaceholder().Replace(output, "$1 0")))
        {
            foreach (var line in JsonShape.Of(run, document))
            {
                yield return line;
            }
        }
    }

    // A watch prints several documents in a row.
    private static List<JsonElement> Parse(string text)
    {
        var documents = new List<JsonElement>();
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text), new JsonReaderOptions { AllowMultipleValues = true });
        while (reader.Read())
        {
            documents.Add(JsonElement.ParseValue(ref reader));
        }

        return documents;
    }

    [GeneratedRegex(@"(^|[:\[,])\s*<[a-z0-9-]+>", RegexOptions.Multiline)]
    private static partial Regex UnquotedPlaceholder();
}
