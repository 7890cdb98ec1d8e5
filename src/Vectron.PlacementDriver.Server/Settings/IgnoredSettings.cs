using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// Finds environment variables and appsettings.json entries that look like settings but have no effect. These cause
/// only warnings, because the environment and the file may be shared with other programs.
/// </summary>
internal static partial class IgnoredSettings
{
    // These variables belong to the command-line tool (vectron-pd) and to Vectron's gateway.
    private static readonly string[] OtherProgramsVariables = ["VECTRON_PD_ADDRESS", "VECTRON_PD_WORKER_CACHE_MS"];

    // A variable with one of these prefixes was probably meant for this program. The second prefix is the section name,
    // because .NET programs usually read variables such as PlacementDriver__NodeId.
    private static readonly string[] Prefixes = [Spelling.Normalized(NodeSettings.VariablePrefix), Spelling.Normalized(NodeSettings.Section)];

    // Every variable of the environment is compared with all of these at each start.
    private static readonly List<(string Name, Setting Setting)> NormalizedVariables =
        [.. NodeSettings.All.Select(setting => (Spelling.Normalized(setting.Variable), setting))];

    /// <summary>Returns a warning for each variable that seems meant for this program but is not a setting.</summary>
    public static IEnumerable<string> FindInEnvironment(IReadOnlyDictionary<string, string> variables)
    {
        foreach (var name in ListUnknown(variables))
        {
            if (FindIntendedSetting(name) is { } suggestion)
            {
                yield return $"{DescribeUnknown(name)}; {Suggest(suggestion)}";
            }
            else if (name.StartsWith(NodeSettings.VariablePrefix, StringComparison.OrdinalIgnoreCase))
            {
                yield return $"{DescribeUnknown(name)}; 'vectron-placementdriver -help' lists every setting";
            }
        }
    }

    /// <summary>
    /// Adds a doubt for each misspelt variable whose setting is left at its default. Its warning is the same as that of
    /// <see cref="FindInEnvironment"/>. If the setting is given too, the variable may belong to another program.
    /// </summary>
    public static void AddDoubts(
        IReadOnlyDictionary<string, string> variables, SettingValues values, SettingErrors errors)
    {
        foreach (var name in ListUnknown(variables))
        {
            if (FindIntendedSetting(name) is { } intended && !values[intended].IsExplicit)
            {
                errors.AddDoubt(DescribeUnknown(name), Suggest(intended));
            }
        }
    }

    /// <summary>Returns a warning for each key outside the settings section.</summary>
    public static IEnumerable<string> FindInFile(IConfiguration file)
    {
        foreach (var entry in file.GetChildren().Where(entry => entry.Key != "$schema"))
        {
            var warning = $"{SettingErrors.Quote(entry.Key)} in appsettings.json is ignored";
            if (!entry.Key.Equals(NodeSettings.Section, StringComparison.OrdinalIgnoreCase))
            {
                yield return AddAdvice(warning, entry.Key);
            }
            else if (!string.IsNullOrEmpty(entry.Value))
            {
                // The settings section holds a single value, such as a string.
                yield return $"{warning}: it must be an object with a key for each setting";
            }
        }
    }

    private static IEnumerable<string> ListUnknown(IReadOnlyDictionary<string, string> variables) => variables.Keys
        .Where(name => !IsKnownVariable(name) && !IsKubernetesServiceVariable(name, variables[name]))
        .Order(StringComparer.Ordinal);

    // The value is left out, because it may be a secret.
    private static string DescribeUnknown(string name) =>
        $"variable {SettingErrors.Quote(name)} is not a setting and is ignored";

    private static string Suggest(Setting setting) => $"did you mean {setting.Variable}?";

    private static bool IsKnownVariable(string name)
    {
        var isSetting = NodeSettings.All.Any(setting => name == setting.Variable || name == setting.GoVariableName);
        return isSetting || OtherProgramsVariables.Contains(name);
    }

    private static string AddAdvice(string warning, string key)
    {
        if (Spelling.IsClose(key, NodeSettings.Section))
        {
            return $"{warning}; did you mean {NodeSettings.Section}?";
        }

        if (Spelling.FindSetting(key) is { } suggestion)
        {
            return $"{warning}; did you mean {suggestion.Key} in the section {NodeSettings.Section}?";
        }

        return $"{warning}: only the section {NodeSettings.Section} is read";
    }

    private static Setting? FindIntendedSetting(string name)
    {
        var normalizedName = Spelling.Normalized(name);
        foreach (var prefix in Prefixes)
        {
            if (normalizedName.StartsWith(prefix, StringComparison.Ordinal))
            {
                return Spelling.FindSetting(normalizedName[prefix.Length..]);
            }
        }

        // The prefix itself may be misspelt.
        return NormalizedVariables.Find(known => Spelling.AreNormalizedClose(normalizedName, known.Name)).Setting;
    }

    // Kubernetes sets variables for every service in the namespace. For a service named vectron-pd, they look like this
    // program's settings (for example, VECTRON_PD_SERVICE_HOST).
    private static bool IsKubernetesServiceVariable(string name, string value)
    {
        var isPortUrl = name.EndsWith("_PORT", StringComparison.Ordinal)
            && value.Contains("://", StringComparison.Ordinal);
        return ServiceLinkRegex().IsMatch(name) || isPortUrl;
    }

    // Matches endings such as _SERVICE_HOST, _SERVICE_PORT_GRPC, _PORT_6001_TCP and _PORT_6001_TCP_ADDR.
    [GeneratedRegex(@"_SERVICE_(HOST|PORT(_\w+)?)$|_PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?$")]
    private static partial Regex ServiceLinkRegex();
}
