using System.Globalization;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// Finds values that lose against a flag. That may be meant, so they cause only a warning in the log. A losing value is
/// never shown, because nothing has checked that it is no secret.
/// </summary>
internal static class OverriddenSettings
{
    // The container image sets VECTRON_PD_DATA_DIR to this path, and the operator cannot remove the variable.
    private const string ImageDataDirectory = "/data";

    /// <summary>Warns of each flag that replaces an earlier flag or a variable with another value.</summary>
    public static IEnumerable<string> Find(
        CommandLine commandLine, SettingValues values, Func<string, string?> getVariable)
    {
        foreach (var winner in NodeSettings.All.Select(setting => values[setting]))
        {
            if (winner.Source != SettingSource.CommandLine)
            {
                continue;
            }

            var setting = winner.Setting;
            if (commandLine.ReplacedValues.Any(flag => flag.Key == setting.Flag && !MeansTheSame(winner, flag.Value)))
            {
                yield return $"{winner.Name} is given more than once, and only its last value is used: {Show(winner)}";
            }

            foreach (var name in new[] { setting.Variable, setting.GoVariableName }.OfType<string>())
            {
                if (getVariable(name) is { } variable && IsHidden(variable, winner))
                {
                    yield return $"{name} is ignored, because the flag {winner.Name} = {Show(winner)} wins";
                }
            }
        }
    }

    /// <summary>Quotes the value that is in use, without anything that may be a secret.</summary>
    public static string Show(RawSettingValue value)
    {
        // The rest of a URL may hold a token.
        if (value.Setting == NodeSettings.OtlpEndpoint && value.Text.Length > 0)
        {
            return Uri.TryCreate(value.Text, UriKind.Absolute, out var url) && url.Host.Length > 0
                ? SettingErrors.Quote($"{url.Scheme}://{url.Authority}")
                : SecretText.Placeholder;
        }

        return SettingErrors.Quote(value);
    }

    /// <summary>Whether a text is only another way to write a value, such as 60s for 1m.</summary>
    public static bool MeansTheSame(RawSettingValue value, string text) =>
        Normalize(value.Setting, value.Text) == Normalize(value.Setting, text);

    private static bool IsHidden(string variable, RawSettingValue winner)
    {
        var isImageDefault = winner.Setting == NodeSettings.DataDir && variable == ImageDataDirectory;
        return !isImageDefault && !string.IsNullOrWhiteSpace(variable) && !MeansTheSame(winner, variable);
    }

    private static string Normalize(Setting setting, string text)
    {
        if (setting.Kind is SettingKind.File or SettingKind.Folder)
        {
            return string.IsNullOrWhiteSpace(text) ? text : Path.TrimEndingDirectorySeparator(GetFullPath(text));
        }

        text = text.Trim();
        if (setting.IsSwitch)
        {
            return SettingReader.ParseBool(text)?.ToString() ?? text;
        }

        var isTime = setting.Kind is SettingKind.Time or SettingKind.Milliseconds;
        if (isTime && GoDuration.TryParse(text, out var duration))
        {
            return duration.ToString();
        }

        return ulong.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? number.ToString(CultureInfo.InvariantCulture)
            : text.ToUpperInvariant();
    }

    private static string GetFullPath(string path)
    {
        try
        {
            return Path.GetFullPath(path);
        }
        catch (IOException)
        {
            // The working directory was deleted. A node with absolute paths starts anyway.
            return path;
        }
    }
}
