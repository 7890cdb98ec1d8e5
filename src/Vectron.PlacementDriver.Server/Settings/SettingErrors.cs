using System.Globalization;
using System.Text;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Collects all errors in the settings, so that the node can report them together at startup.</summary>
internal sealed class SettingErrors
{
    private readonly List<string> lines = [];
    private readonly HashSet<Setting> refused = [];

    /// <summary>The settings that are valid, but probably not meant. The node starts anyway.</summary>
    public List<NodeRisk> Doubts { get; } = [];

    /// <summary>The <see cref="Doubts"/> as lines for the log.</summary>
    public List<string> Warnings => Doubts.ConvertAll(doubt => $"{doubt.Problem}; {doubt.Advice}");

    /// <summary>Whether there are any errors.</summary>
    public bool HasErrors => lines.Count > 0;

    /// <summary>The number of errors.</summary>
    public int Count => lines.Count;

    /// <summary>Adds an error for an invalid value.</summary>
    /// <param name="value">The invalid value.</param>
    /// <param name="rule">The rule that the value violates.</param>
    public void Add(RawSettingValue value, string rule)
    {
        refused.Add(value.Setting);
        var line = $"{value.Name} = {Quote(value)}: {rule}";
        if (!lines.Contains(line))
        {
            lines.Add(line);
        }
    }

    /// <summary>Adds a setting that is valid, but probably not meant.</summary>
    public void AddDoubt(string problem, string advice) =>
        Doubts.Add(new NodeRisk { Problem = problem, Advice = advice });

    /// <summary>Whether the operator has given a value, and no error is about it so far.</summary>
    public bool HasAccepted(RawSettingValue value) => value.IsExplicit && !refused.Contains(value.Setting);

    /// <summary>Adds an error for an appsettings key that is not a setting.</summary>
    public void AddUnknownKey(string key)
    {
        var hint = Spelling.FindSetting(key) is { } suggestion ? $"; did you mean {suggestion.Key}?" : "";
        lines.Add($"{NodeSettings.Section}:{key} in appsettings.json: there is no such setting{hint}");
    }

    /// <summary>Adds an error for a setting that appsettings.json gives as a list or an object.</summary>
    public void AddNestedValue(Setting setting) => lines.Add(
        $"{NodeSettings.Section}:{setting.Key} in appsettings.json: must not be a list or an object, "
        + $"but a single value in the same format as the flag -{setting.Flag}");

    /// <summary>
    /// Quotes a value and escapes its invisible characters. An editor or a shell may have left a line break, a quote or
    /// a byte-order mark in the value, and a terminal would interpret control characters. Passwords are hidden.
    /// </summary>
    public static string Quote(string value)
    {
        var escaped = string.Concat(SecretText.HideAddressPassword(value).EnumerateRunes().Select(Escape));
        return $"\"{escaped}\"";
    }

    /// <summary>Like <see cref="Quote(string)"/>, but also hides a URL's query, and a missing file's path.</summary>
    public static string Quote(RawSettingValue value)
    {
        if (value.Setting == NodeSettings.OtlpEndpoint && value.Text.Split('?', 2) is [var address, var query])
        {
            // Before an @, the question mark may be part of a password.
            return query.Contains('@', StringComparison.Ordinal) ? SecretText.Placeholder : Quote($"{address}?***");
        }

        var namesNoFile = value.Setting.Kind == SettingKind.File && value.Text.Length > 0 && !Path.Exists(value.Text);
        return namesNoFile ? SecretText.Placeholder : Quote(value.Text);
    }

    private static string Escape(Rune rune) => rune.Value switch
    {
        '"' or '\\' => $@"\{rune}",
        '\r' => @"\r",
        '\n' => @"\n",
        '\t' => @"\t",
        // The plain space is the only invisible character that is kept.
        ' ' => " ",
        _ when IsInvisible(rune) => @"\u" + rune.Value.ToString("x4", CultureInfo.InvariantCulture),
        _ => rune.ToString(),
    };

    private static bool IsInvisible(Rune rune) => Rune.GetUnicodeCategory(rune)
        is UnicodeCategory.Control
        or UnicodeCategory.Format
        or UnicodeCategory.SpaceSeparator
        or UnicodeCategory.LineSeparator
        or UnicodeCategory.ParagraphSeparator;

    /// <summary>Returns one message that lists each invalid setting, its value and the rule that it violates.</summary>
    public override string ToString()
    {
        var heading = lines.Count == 1 ? "a setting is wrong:" : $"{lines.Count} settings are wrong:";
        var text = new StringBuilder(heading);
        foreach (var line in lines)
        {
            text.Append("\n  ").Append(line);
        }

        return text.ToString();
    }
}
