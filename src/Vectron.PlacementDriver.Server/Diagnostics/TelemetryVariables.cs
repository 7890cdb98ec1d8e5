using System.Collections;
using System.Text;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// The environment variables that OpenTelemetry specifies (<c>OTEL_…</c>). Some hold the collector's key, and the
/// exporter's exceptions quote what they cannot use. So it never gets a mistaken value of those.
/// </summary>
internal sealed partial class TelemetryVariables(IEnumerable<KeyValuePair<string, string>> environment)
{
    private const int MinRevealingLength = 6;

    private readonly KeyValuePair<string, string>[] variables =
        [.. environment.Where(variable => variable.Key.StartsWith("OTEL_", StringComparison.Ordinal))];

    /// <summary>The variables that the OpenTelemetry library may read.</summary>
    public IEnumerable<KeyValuePair<string, string?>> Usable => variables
        .Where(variable => FindMistake(variable) is null)
        .Select(variable => KeyValuePair.Create(variable.Key, (string?)variable.Value));

    /// <summary>Describes the other variables, without any part of their values.</summary>
    public IEnumerable<NodeRisk> Mistakes => variables.Select(FindMistake).OfType<NodeRisk>();

    /// <summary>Reads this process's variables.</summary>
    public static TelemetryVariables Read() => new(Environment.GetEnvironmentVariables()
        .Cast<DictionaryEntry>()
        .Select(variable => KeyValuePair.Create((string)variable.Key, (string?)variable.Value ?? "")));

    /// <summary>Hides each word of a message that repeats a part of the headers. A collector may quote them.</summary>
    public string HideHeaders(string message)
    {
        var secretWords = variables.Where(variable => HoldsHeaders(variable.Key))
            .SelectMany(variable => WordRegex().Matches($"{variable.Value} {Uri.UnescapeDataString(variable.Value)}"))
            .Select(word => word.Value)
            .ToArray();
        return WordRegex().Replace(
            message,
            word => secretWords.Any(secret => Reveals(word.Value, secret)) ? SecretText.Placeholder : word.Value);
    }

    // A message may have only the start of a key, or the key inside a longer word.
    private static bool Reveals(string word, string secret) =>
        word.Equals(secret, StringComparison.OrdinalIgnoreCase)
        || Enumerable.Range(0, Math.Max(word.Length - MinRevealingLength + 1, 0)).Any(start =>
            secret.Contains(word.Substring(start, MinRevealingLength), StringComparison.OrdinalIgnoreCase));

    private static NodeRisk? FindMistake(KeyValuePair<string, string> variable)
    {
        var (name, value) = variable;
        if (HoldsHeaders(name) && value.Length > 0 && !AreValidHeaders(value))
        {
            return new NodeRisk
            {
                Problem = $"{name} is ignored, because it is no valid list of headers. "
                    + "It may hold a key, so it is not shown",
                Advice = "write each header once, as name=value in ASCII, with commas between them, "
                    + "and restart the node",
            };
        }

        if (HoldsPath(name) && value.Length > 0 && !Path.Exists(value))
        {
            return new NodeRisk { Problem = $"{name} is ignored", Advice = $"it {InputFile.MissingProblem}" };
        }

        return null;
    }

    // Each signal has a variable of its own too, such as OTEL_EXPORTER_OTLP_TRACES_HEADERS.
    private static bool HoldsHeaders(string name) => name.EndsWith("_HEADERS", StringComparison.Ordinal)
        && name.StartsWith("OTEL_EXPORTER_OTLP_", StringComparison.Ordinal);

    private static bool HoldsPath(string name) => name.EndsWith("_CERTIFICATE", StringComparison.Ordinal)
        || name.EndsWith("_CLIENT_KEY", StringComparison.Ordinal);

    // Splits the list as the exporter does, which allows one comma at the end.
    private static bool AreValidHeaders(string list)
    {
        var text = Uri.UnescapeDataString(list);
        var pairs = (text.EndsWith(',') ? text[..^1] : text).Split(',')
            .Select(pair => pair.Split('=', count: 2, StringSplitOptions.TrimEntries))
            .ToArray();
        if (pairs.Any(pair => pair.Length < 2) || pairs.CountBy(pair => pair[0]).Any(name => name.Value > 1))
        {
            return false;
        }

        // A bare key in base64 ends with "=", so it looks like a name without a value.
        var hasValue = pairs.Any(pair => pair[1].Trim('=').Length > 0);
        return hasValue && CanBeSent(pairs);
    }

    private static bool CanBeSent(string[][] pairs)
    {
        using var request = new HttpRequestMessage();
        try
        {
            Array.ForEach(pairs, pair => request.Headers.Add(pair[0], pair[1]));
            return pairs.All(pair => Ascii.IsValid(pair[1]));
        }
        catch (Exception refusal) when (refusal is FormatException or ArgumentException or InvalidOperationException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"[\w+/-]+")]
    private static partial Regex WordRegex();
}
