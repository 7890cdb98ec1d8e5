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

    public static IEnumerable<(string Name, string Description)> Describe() =>
        Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "CommandRuns"), "*.txt").SelectMany(Describe);

    private static IEnumerable<(string, string)> Describe(string file)
    {
        var runName = Path.GetFileNameWithoutExtension(file);
        var lines = File.ReadAllLines(file);
        if (lines is [var firstLine, ..] && firstLine.StartsWith(ExitCodePrefix, StringComparison.Ordinal))
        {
            // For example, "backup ends with: 0" means that the run named "backup" has exit code 0.
            yield return ($"{runName} ends with", firstLine[ExitCodePrefix.Length..]);
        }

        if (!runName.EndsWith("-json", StringComparison.Ordinal))
        {
            yield break;
        }

        // Values that vary between runs, including numbers, were replaced by placeholders in angle brackets.
        var output = string.Join('\n', lines.Skip(1).TakeWhile(line => !line.StartsWith("---", StringComparison.Ordinal)));
        foreach (var document in ParseJsonDocuments(UnquotedPlaceholderRegex().Replace(output, "$1 0")))
        {
            foreach (var line in JsonShape.Of(runName, document))
            {
                yield return line;
            }
        }
    }

    // A command that watches for changes prints several JSON documents in a row.
    private static List<JsonElement> ParseJsonDocuments(string text)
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
    private static partial Regex UnquotedPlaceholderRegex();
}
