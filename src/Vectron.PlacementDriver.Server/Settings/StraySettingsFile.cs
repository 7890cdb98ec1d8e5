using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// Finds an appsettings.json in the working directory, where most .NET programs read it. This one reads only the file
/// beside the program.
/// </summary>
internal static class StraySettingsFile
{
    private const int MaxListedSettings = 5;

    /// <summary>
    /// Returns a warning if the file has settings that are not in use. So it names neither another program's file,
    /// nor the file that was read, nor a link to it or a copy of it.
    /// </summary>
    /// <param name="path">The file to look for.</param>
    /// <param name="readPath">The file that the node reads.</param>
    /// <param name="readFile">The content of that file.</param>
    /// <param name="values">The values in use.</param>
    public static string[] Find(string path, string readPath, IConfiguration readFile, SettingValues values)
    {
        if (ReadSmallFile(path) is not { } text)
        {
            return [];
        }

        var warning = $"appsettings.json in the working directory is ignored, because only {readPath} is read";
        try
        {
            var valuesInUse = DescribeValuesThatWin(SettingsJson.Parse(text), readFile, values);
            return valuesInUse.Count == 0 ? [] : [$"{warning}. The node uses {JoinFirstFew(valuesInUse)}"];
        }
#pragma warning disable CA1031 // The file may hold anything, and it must not keep the node from starting.
        catch (Exception)
#pragma warning restore CA1031
        {
            var isMeantForTheNode = text.Contains($"\"{NodeSettings.Section}\"", StringComparison.OrdinalIgnoreCase);
            return isMeantForTheNode ? [warning] : [];
        }
    }

    // Returns null unless the path leads to a small, regular file that this user can read.
    private static string? ReadSmallFile(string path)
    {
        try
        {
            var file = new FileInfo(path);
            var target = file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true);

            // A pipe or a device has no length, and reading it might never end.
            return target is FileInfo { Exists: true, Length: > 0 } ? FileSizeLimit.Settings.ReadText(path) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Lists the value in use for each setting that the stray file would have changed.
    private static List<string> DescribeValuesThatWin(
        IConfiguration strayFile, IConfiguration readFile, SettingValues values)
    {
        var descriptions = new List<string>();
        foreach (var setting in NodeSettings.All)
        {
            var key = ConfigurationPath.Combine(NodeSettings.Section, setting.Key);
            var strayValue = strayFile[key];
            if (strayValue is null || strayValue == readFile[key])
            {
                continue;
            }

            if (!OverriddenSettings.MeansTheSame(values[setting], strayValue))
            {
                descriptions.Add($"-{setting.Flag} = {OverriddenSettings.Show(values[setting])}");
            }
        }

        return descriptions;
    }

    private static string JoinFirstFew(List<string> items)
    {
        var listed = string.Join(", ", items.Take(MaxListedSettings));
        return items.Count > MaxListedSettings ? $"{listed}, ..." : listed;
    }
}
