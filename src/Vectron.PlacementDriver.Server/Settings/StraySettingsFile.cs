namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// Finds an appsettings.json in the working directory, where most .NET programs read it. This one reads only the file
/// beside the program.
/// </summary>
internal static class StraySettingsFile
{
    private const int MaxBytes = 1 << 20;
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
        var ignored = $"appsettings.json in the working directory is ignored, because only {readPath} is read";
        try
        {
            var section = Read(path).GetSection(NodeSettings.Section);
            var winners = NodeSettings.All
                .Where(setting => section[setting.Key] is { } text && IsLost(text, values[setting], readFile))
                .Select(setting => $"-{setting.Flag} = {OverriddenSettings.Show(values[setting])}")
                .ToArray();
            var others = winners.Length > MaxListedSettings ? ", ..." : "";
            return winners.Length == 0
                ? []
                : [$"{ignored}. The node uses {string.Join(", ", winners.Take(MaxListedSettings))}{others}"];
        }
#pragma warning disable CA1031 // The file may be anything, and it must not keep the node from starting.
        catch (Exception)
#pragma warning restore CA1031
        {
            return MentionsSection(path) ? [ignored] : [];
        }
    }

    private static bool IsLost(string text, RawSettingValue winner, IConfiguration readFile) =>
        text != readFile.GetSection(NodeSettings.Section)[winner.Setting.Key]
        && !OverriddenSettings.MeansTheSame(winner, text);

    private static IConfigurationRoot Read(string path)
    {
        if (!IsSmallFile(path))
        {
            return new ConfigurationBuilder().Build();
        }

        using var stream = File.OpenRead(path);
        return new ConfigurationBuilder().AddJsonStream(stream).Build();
    }

    private static bool MentionsSection(string path)
    {
        try
        {
            return IsSmallFile(path)
                && File.ReadAllText(path).Contains($"\"{NodeSettings.Section}\"", StringComparison.OrdinalIgnoreCase);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Nothing shows that a file which this user cannot read was meant for the node.
            return false;
        }
    }

    // A pipe or a device has no length, and reading it might never end.
    private static bool IsSmallFile(string path)
    {
        var file = new FileInfo(path);
        var target = file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true);
        return target is FileInfo { Exists: true, Length: > 0 and <= MaxBytes };
    }
}
