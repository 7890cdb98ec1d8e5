using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Parses setting values. An invalid value is reported as an error and replaced with a harmless placeholder.</summary>
internal sealed class SettingReader(SettingValues values, SettingErrors errors)
{
    private const string DurationForm = "a duration such as 500ms, 1.5s, 5m or 1h30m (a bare number means milliseconds)";

    // Stands in for an address that could not be read, so that the remaining checks can run.
    private static readonly HostPort PlaceholderAddress = new("localhost", 0);

    /// <summary>A positive whole number.</summary>
    public ulong Id(Setting setting)
    {
        if (ulong.TryParse(Text(setting), NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id > 0)
        {
            return id;
        }

        errors.Add(values[setting], $"must be a whole number from 1 to {ulong.MaxValue}");
        return 1;
    }

    /// <summary>A whole number within bounds.</summary>
    public int Count(Setting setting, int min, int max)
    {
        if (int.TryParse(Text(setting), NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count >= min && count <= max)
        {
            return count;
        }

        errors.Add(values[setting], $"must be a whole number from {min} to {max}");
        return min;
    }

    /// <summary>
    /// Reads the Go driver's variable for a setting that was not given. Returns null if the variable is unset or
    /// invalid. An invalid value causes only a warning, because the Go driver starts with any value.
    /// </summary>
    public int? GoCount(Setting setting, int min, int max, bool oddOnly = false)
    {
        if (values.FindGoValue(setting) is not { } text)
        {
            return null;
        }

        if (int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var count)
            && count >= min && count <= max && !(oddOnly && count % 2 == 0))
        {
            return count;
        }

        errors.Warnings.Add(
            $"{setting.GoVariable} = {SettingErrors.Show(text)} is ignored: it must be {(oddOnly ? "an odd" : "a whole")} number " +
            $"from {min} to {max}; a new cluster uses {setting.Default}");
        return null;
    }

    /// <summary>A duration within bounds.</summary>
    public TimeSpan Duration(Setting setting, TimeSpan min, TimeSpan max)
    {
        if (GoDuration.TryParse(Text(setting), out var duration) && duration >= min && duration <= max)
        {
            return duration;
        }

        errors.Add(values[setting], $"must be {DurationForm} from {Text(min)} to {Text(max)}");
        return min;
    }

    /// <summary>A Boolean, parsed like Go's strconv.ParseBool.</summary>
    public bool Switch(Setting setting)
    {
        switch (Text(setting))
        {
            case "1" or "t" or "T" or "true" or "TRUE" or "True":
                return true;
            case "0" or "f" or "F" or "false" or "FALSE" or "False":
                return false;
            default:
                errors.Add(values[setting], "must be true or false");
                return false;
        }
    }

    /// <summary>One of an enumeration's names, in lower case.</summary>
    public T OneOf<T>(Setting setting)
        where T : struct, Enum
    {
        var names = Enum.GetNames<T>();
        var index = Array.FindIndex(
            names, name => string.Equals(name, Text(setting), StringComparison.OrdinalIgnoreCase));
        if (index >= 0)
        {
            return Enum.Parse<T>(names[index]);
        }

        errors.Add(values[setting], $"must be one of {string.Join(", ", names).ToLowerInvariant()}");
        return default;
    }

    /// <summary>An address.</summary>
    public HostPort Address(Setting setting)
    {
        if (HostPort.TryParse(Text(setting), out var address))
        {
            return address;
        }

        errors.Add(values[setting], $"must be {HostPort.Form}");
        return PlaceholderAddress;
    }

    /// <summary>An address, or null for <c>none</c>.</summary>
    public HostPort? AddressOrNone(Setting setting) => Text(setting) == "none" ? null : Address(setting);

    /// <summary>An address, or null when nothing was given.</summary>
    public HostPort? OptionalAddress(Setting setting) => Text(setting).Length == 0 ? null : Address(setting);

    /// <summary>An http or https URL, or null when nothing was given.</summary>
    public Uri? OptionalUrl(Setting setting)
    {
        if (Text(setting).Length == 0)
        {
            return null;
        }

        if (Uri.TryCreate(Text(setting), UriKind.Absolute, out var url) && url.Scheme is "http" or "https" && url.Host.Length > 0)
        {
            return url;
        }

        errors.Add(values[setting], "must be a URL such as http://collector:4317");
        return null;
    }

    /// <summary>A path.</summary>
    public string Path(Setting setting)
    {
        var path = values[setting].Text;
        if (string.IsNullOrWhiteSpace(path))
        {
            errors.Add(values[setting], "must be a path");
        }
        else if (path.Any(char.IsControl) && !System.IO.Path.Exists(path))
        {
            errors.Add(values[setting], "must be a path without control characters; a file saved on Windows may end its lines with a carriage return");
        }

        return path;
    }

    /// <summary>A path, or null when nothing was given.</summary>
    public string? OptionalPath(Setting setting) => values[setting].Text.Length == 0 ? null : Path(setting);

    /// <summary>The TLS files, or null if no file is given. Giving only some of the files is an error.</summary>
    public TlsFiles? TlsFiles(Setting certificate, Setting key, Setting authorities)
    {
        Setting[] all = [certificate, key, authorities];
        var missing = Array.FindAll(all, setting => OptionalPath(setting) is null);
        if (missing.Length is 0 or 3)
        {
            return missing.Length == 0 ? new TlsFiles(Path(certificate), Path(key), Path(authorities)) : null;
        }

        foreach (var setting in missing)
        {
            errors.Add(values[setting], $"must be given too: TLS needs {string.Join(", ", all.Select(one => "-" + one.Flag))}");
        }

        return null;
    }

    /// <summary>The members that could be parsed, in order of id.</summary>
    public ImmutableArray<Member> Members(Setting setting)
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
                errors.Add(values[setting], $"{SettingErrors.Show(text)} must be {Member.Form}");
            }
        }

        return [.. members.OrderBy(member => member.NodeId)];
    }

    // Trims values from files and the environment, where editors leave spaces and Windows line endings. Flags are taken literally.
    private string Text(Setting setting) => values[setting] is { Source: SettingSource.CommandLine } flag ? flag.Text : values[setting].Text.Trim();

    private static string Text(TimeSpan duration) => duration.TotalSeconds >= 1
        ? string.Create(CultureInfo.InvariantCulture, $"{duration.TotalSeconds}s")
        : string.Create(CultureInfo.InvariantCulture, $"{duration.TotalMilliseconds}ms");
}
