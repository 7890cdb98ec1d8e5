using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Parses setting values. An invalid value is reported as an error and replaced with a harmless placeholder.</summary>
internal sealed class SettingReader(SettingValues values, SettingErrors errors)
{
    private const string DurationFormatDescription = "durations are written like 500ms, 1.5s, 5m, 1h30m or 7d, "
        + "and a bare number means milliseconds";

    // Stands in for an address that could not be read, so that the remaining checks can run.
    private static readonly HostPort PlaceholderAddress = new("localhost", 0);

    /// <summary>Reads a positive integer.</summary>
    public ulong ReadId(Setting setting)
    {
        if (ulong.TryParse(GetText(setting), NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id > 0)
        {
            return id;
        }

        errors.Add(values[setting], $"must be a whole number from 1 to {ulong.MaxValue}");
        return 1;
    }

    /// <summary>Reads an integer within the given range.</summary>
    public int ReadInt(Setting setting, int min, int max)
    {
        var isNumber = int.TryParse(GetText(setting), NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        if (isNumber && number >= min && number <= max)
        {
            return number;
        }

        errors.Add(values[setting], $"must be a whole number from {min} to {max}");
        return min;
    }

    /// <summary>Reads an integer within the given range; null for "auto".</summary>
    public int? ReadIntOrAuto(Setting setting, int min, int max) =>
        GetText(setting) == "auto" ? null : ReadInt(setting, min, max);

    /// <summary>
    /// Reads an integer within the given range. If the setting was not given explicitly, a valid value in the original
    /// Go driver's environment variable replaces the default.
    /// </summary>
    public int ReadIntOrGoVariable(Setting setting, int min, int max, bool mustGoValueBeOdd = false)
    {
        if (values.FindGoValue(setting) is not { } text)
        {
            return ReadInt(setting, min, max);
        }

        var isNumber = int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        var isInRange = number >= min && number <= max;
        var hasWrongParity = mustGoValueBeOdd && int.IsEvenInteger(number);
        if (isNumber && isInRange && !hasWrongParity)
        {
            return number;
        }

        // An invalid value causes only a warning, because the Go driver also starts with such a value.
        var expected = mustGoValueBeOdd ? "an odd number" : "a whole number";
        errors.AddDoubt(
            $"{setting.GoVariableName} = {SettingErrors.Quote(text)} is ignored: it must be {expected} " +
            $"from {min} to {max}; a new cluster uses {setting.Default}",
            $"correct or remove it, or set -{setting.Flag}, and restart the node");
        return ReadInt(setting, min, max);
    }

    /// <summary>Reads a duration within the given range.</summary>
    public TimeSpan ReadDuration(Setting setting, TimeSpan min, TimeSpan max)
    {
        if (GoDuration.TryParse(GetText(setting), out var duration) && duration >= min && duration <= max)
        {
            return duration;
        }

        errors.Add(
            values[setting], $"must be a duration from {Format(min)} to {Format(max)} ({DurationFormatDescription})");
        return min;
    }

    /// <summary>Reads a duration within the given range, and returns it in whole milliseconds.</summary>
    public long ReadDurationMs(Setting setting, TimeSpan min, TimeSpan max) =>
        (long)ReadDuration(setting, min, max).TotalMilliseconds;

    /// <summary>Reads a Boolean.</summary>
    public bool ReadBool(Setting setting)
    {
        if (ParseBool(GetText(setting)) is { } value)
        {
            return value;
        }

        errors.Add(values[setting], "must be true or false");
        return false;
    }

    /// <summary>Accepts the same values as Go's strconv.ParseBool; returns null for others.</summary>
    public static bool? ParseBool(string text) => text switch
    {
        "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
        "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
        _ => null,
    };

    /// <summary>Reads an enum value by name, ignoring case.</summary>
    public T ReadEnum<T>(Setting setting)
        where T : struct, Enum
    {
        var names = Enum.GetNames<T>();
        foreach (var name in names)
        {
            if (name.Equals(GetText(setting), StringComparison.OrdinalIgnoreCase))
            {
                return Enum.Parse<T>(name);
            }
        }

        errors.Add(values[setting], $"must be one of {string.Join(", ", names).ToLowerInvariant()}");
        return default;
    }

    /// <summary>Reads an address.</summary>
    public HostPort ReadAddress(Setting setting)
    {
        if (HostPort.TryParse(GetText(setting), out var address))
        {
            return address;
        }

        errors.Add(values[setting], $"must be {HostPort.FormatDescription}");
        return PlaceholderAddress;
    }

    /// <summary>Reads an address; returns null for the value <c>none</c>.</summary>
    public HostPort? ReadAddressOrNone(Setting setting) => GetText(setting) == "none" ? null : ReadAddress(setting);

    /// <summary>Reads an address; returns null if the value is empty.</summary>
    public HostPort? ReadOptionalAddress(Setting setting) => GetText(setting).Length == 0 ? null : ReadAddress(setting);

    /// <summary>Reads a comma-separated list of host names, which may be empty.</summary>
    public ImmutableArray<string> ReadHostNames(Setting setting)
    {
        var names = GetText(setting).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (names.All(name => Ascii.IsValid(name) && Uri.CheckHostName(name) != UriHostNameType.Unknown))
        {
            return [.. names];
        }

        errors.Add(values[setting], "must be host names such as pd.example.com, without ports or wildcards");
        return [];
    }

    /// <summary>Reads an http or https URL; returns null if the value is empty.</summary>
    public Uri? ReadOptionalUrl(Setting setting)
    {
        if (GetText(setting).Length == 0)
        {
            return null;
        }

        if (Uri.TryCreate(GetText(setting), UriKind.Absolute, out var url) && IsHttpUrl(url))
        {
            return url;
        }

        errors.Add(values[setting], "must be a URL such as http://collector:4317");
        return null;
    }

    /// <summary>Reads a path.</summary>
    public string ReadPath(Setting setting)
    {
        var path = values[setting].Text;
        if (string.IsNullOrWhiteSpace(path))
        {
            errors.Add(values[setting], "must be a path");
        }
        else if (path.Any(char.IsControl) && !System.IO.Path.Exists(path))
        {
            // Control characters are usually a mistake, so they are accepted only in a path that exists.
            errors.Add(
                values[setting],
                "must be a path without control characters; if the value comes from a file, "
                + "check that file for Windows line endings");
        }

        return path;
    }

    /// <summary>Reads a path; returns null if the value is empty.</summary>
    public string? ReadOptionalPath(Setting setting) => values[setting].Text.Length == 0 ? null : ReadPath(setting);

    /// <summary>Reports a mistaken path of a file. Call this only for files that are going to be read.</summary>
    public void CheckFiles(params IEnumerable<Setting> settings)
    {
        foreach (var value in settings.Select(setting => values[setting]).Where(errors.HasAccepted))
        {
            if (Directory.Exists(value.Text))
            {
                errors.Add(value, InputFile.FolderProblem);
            }
            else if (!File.Exists(value.Text) && PathMistakes.FindShellSyntax(value.Text) is { } syntax)
            {
                errors.Add(value, $"{syntax}, but is taken as written, and no such file exists");
            }
        }
    }

    /// <summary>Reads the three TLS file paths; returns null if none is set. If one is set, all must be.</summary>
    public TlsFiles? ReadTlsFiles(Setting certificate, Setting key, Setting authorities)
    {
        Setting[] tlsSettings = [certificate, key, authorities];
        var missing = Array.FindAll(tlsSettings, setting => ReadOptionalPath(setting) is null);
        if (missing.Length == 0)
        {
            return new TlsFiles(ReadPath(certificate), ReadPath(key), ReadPath(authorities));
        }

        if (missing.Length == tlsSettings.Length)
        {
            return null;
        }

        var allFlags = string.Join(", ", tlsSettings.Select(setting => "-" + setting.Flag));
        foreach (var setting in missing)
        {
            errors.Add(values[setting], $"must also be set: TLS needs {allFlags}");
        }

        return null;
    }

    /// <summary>Reads a member list, and returns the valid entries ordered by id.</summary>
    public ImmutableArray<Member> ReadMembers(Setting setting)
    {
        var members = new List<Member>();
        foreach (var text in values[setting].Text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (Member.TryParse(text, out var member))
            {
                members.Add(member);
            }
            else
            {
                errors.Add(values[setting], $"{SettingErrors.Quote(text)} must be {Member.FormatDescription}");
            }
        }

        return [.. members.OrderBy(member => member.NodeId)];
    }

    // Trims values from files and the environment, where editors leave spaces and Windows line endings. Flag values are
    // not trimmed.
    private string GetText(Setting setting)
    {
        var value = values[setting];
        return value.Source == SettingSource.CommandLine ? value.Text : value.Text.Trim();
    }

    private static bool IsHttpUrl(Uri url)
    {
        var hasHttpScheme = url.Scheme is "http" or "https";
        return hasHttpScheme && url.Host.Length > 0;
    }

    private static string Format(TimeSpan duration) => duration.TotalSeconds >= 1
        ? string.Create(CultureInfo.InvariantCulture, $"{duration.TotalSeconds}s")
        : string.Create(CultureInfo.InvariantCulture, $"{duration.TotalMilliseconds}ms");
}
