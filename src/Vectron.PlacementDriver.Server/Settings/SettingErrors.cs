using System.Globalization;
using System.Text;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Collects everything that is wrong with the settings, so that a single start reports all errors.</summary>
internal sealed class SettingErrors
{
    private readonly List<string> lines = [];

    /// <summary>Warnings about ignored values. Warnings do not prevent the node from starting.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Whether anything is wrong.</summary>
    public bool Any => lines.Count > 0;

    /// <summary>How many settings are wrong.</summary>
    public int Count => lines.Count;

    /// <summary>Adds a wrong value.</summary>
    /// <param name="value">What was given.</param>
    /// <param name="rule">The rule that the value violates.</param>
    public void Add(GivenSetting value, string rule) => lines.Add($"{value.Name} = {Show(value.Text)}: {rule}");

    /// <summary>Adds a key that is not a setting.</summary>
    public void AddUnknownKey(string key) => lines.Add(
        $"{NodeSettings.Section}:{key} in appsettings.json: there is no such setting{(Spelling.FindSetting(key) is { } suggestion ? $"; did you mean {suggestion.Key}?" : "")}");

    /// <summary>
    /// Quotes a value and escapes its invisible characters. An editor or a shell may have left a line break, a quote or
    /// a byte-order mark in the value, and a terminal would interpret control characters.
    /// </summary>
    public static string Show(string value)
    {
        var text = new StringBuilder("\"");
        foreach (var rune in value.EnumerateRunes())
        {
            _ = rune.Value switch
            {
                '"' or '\\' => text.Append('\\').Append((char)rune.Value),
                '\r' => text.Append("\\r"),
                '\n' => text.Append("\\n"),
                '\t' => text.Append("\\t"),
                ' ' => text.Append(' '),
                _ when IsInvisible(rune) => text.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}"),
                _ => text.Append(rune.ToString()),
            };
        }

        return text.Append('"').ToString();
    }

    private static bool IsInvisible(Rune rune) => Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format
        or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    /// <summary>One message that names every wrong setting, its value and what is allowed.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.Append(lines.Count == 1 ? "a setting is wrong:" : $"{lines.Count} settings are wrong:");
        foreach (var line in lines)
        {
            text.Append("\n  ").Append(line);
        }

        return text.ToString();
    }
}
