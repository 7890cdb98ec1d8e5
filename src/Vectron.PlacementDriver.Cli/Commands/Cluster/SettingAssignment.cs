using System.Globalization;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>One <c>name=value</c> of <c>settings set</c>.</summary>
/// <param name="Name">The setting's name, in lower case.</param>
/// <param name="Value">The value in the setting's own unit; null for <c>default</c>.</param>
internal sealed record SettingAssignment(string Name, long? Value)
{
    /// <summary>Reads a whole number, <c>default</c>, or a value in the form that suits the setting.</summary>
    /// <exception cref="UsageException">The text has another form.</exception>
    public static SettingAssignment Parse(string text)
    {
        if (text.ToLowerInvariant().Split('=', count: 2) is not [{ Length: > 0 } name, var value])
        {
            throw new UsageException($"'{text}' must be name=value");
        }

        if (value == "default")
        {
            return new(name, Value: null);
        }

        if (long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return new(name, number);
        }

        var (parsed, form) = ParseOtherForm(name, text[(name.Length + 1)..]);
        return parsed is null
            ? throw new UsageException($"'{text}' must be name=value with a whole number{form} or 'default'")
            : new(name, parsed);
    }

    /// <summary>Returns the value that resets this setting. The driver reports a name that it does not know.</summary>
    public long GetDefault(IEnumerable<Setting> settings)
    {
        // Only 0 makes this setting follow unhealthy_after_ms again.
        var isDerived = Name == "suspect_after_ms";
        return isDerived ? 0 : settings.FirstOrDefault(setting => setting.Name == Name)?.DefaultValue ?? 0;
    }

    private static (long? Value, string Form) ParseOtherForm(string name, string value) => name switch
    {
        "trust_replicas" or "reserve_spare_worker" => (ParseSwitch(value), ", true, false"),
        _ when HasUnit(name, "_ms") => ((long?)Durations.Parse(value)?.TotalMilliseconds, ", a duration like 45s"),
        _ when HasUnit(name, "_milli_percent") => (ParsePercent(value, scale: 1000), ", a percentage like 92.5%"),
        _ when HasUnit(name, "_percent") => (ParsePercent(value, scale: 1), ", a percentage like 90%"),
        _ => (null, ""),
    };

    private static bool HasUnit(string name, string suffix) => name.EndsWith(suffix, StringComparison.Ordinal);

    private static long? ParseSwitch(string value) => value.ToLowerInvariant() switch
    {
        "true" or "on" => 1,
        "false" or "off" => 0,
        _ => null,
    };

    // A value that would have to be rounded is refused.
    private static long? ParsePercent(string value, int scale)
    {
        if (value is not [.. var digits, '%']
            || !decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percent)
            || percent > int.MaxValue)
        {
            return null;
        }

        return decimal.IsInteger(percent * scale) ? (long)(percent * scale) : null;
    }
}
