using System.Text;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// A golden file with sorted "name: description" lines for one part of the public interface. A build may add lines, but
/// must not remove or change any that the newest release had.
/// </summary>
internal static class SurfaceFile
{
    private const string Separator = ": ";

    /// <summary>
    /// Checks that this build still offers everything that the newest release offered. When golden files are being
    /// recorded, it writes the file instead.
    /// </summary>
    /// <param name="name">The golden file's name without its extension.</param>
    /// <param name="currentSurface">
    /// The names and descriptions of what this build offers. A name may appear several times with different
    /// descriptions.
    /// </param>
    public static void AssertBackwardCompatible(
        string name, IEnumerable<(string Name, string Description)> currentSurface)
    {
        var lines = currentSurface.Select(item => $"{item.Name}{Separator}{item.Description}").Distinct().Order(StringComparer.Ordinal).ToArray();
        Assert.NotEmpty(lines);
        var path = GoldenFiles.GetPath($"surface/{name}.txt");
        if (GoldenFiles.IsRecording)
        {
            _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            GoldenFiles.WriteText(path, string.Join('\n', lines) + "\n");
            return;
        }

        var releasedLines = GoldenFiles.ReadText(path).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var differences = Compare(IntendedChanges.Apply(releasedLines), lines);
        Assert.True(differences.Length == 0, $"""
            The released interface has changed (Golden/surface/{name}.txt):
            {differences}
            Programs and scripts written against the release rely on it. Restore it, and add the new behaviour under a new name.
            """);
    }

    /// <summary>Returns one line for each removed or changed item, or an empty string.</summary>
    public static string Compare(IEnumerable<string> releasedLines, IReadOnlyCollection<string> currentSurface)
    {
        var currentLines = currentSurface.ToHashSet(StringComparer.Ordinal);
        var linesByName = currentSurface.ToLookup(GetItemName, StringComparer.Ordinal);
        var text = new StringBuilder();
        foreach (var line in releasedLines.Where(line => !currentLines.Contains(line)))
        {
            var name = GetItemName(line);
            _ = linesByName[name].Any()
                ? text.Append("  changed: ").Append(line).Append("  is now  ").AppendJoin(" | ", linesByName[name].Select(other => other[(name.Length + Separator.Length)..])).Append('\n')
                : text.Append("  removed: ").Append(line).Append('\n');
        }

        return text.ToString();
    }

    private static string GetItemName(string line) => line[..line.IndexOf(Separator, StringComparison.Ordinal)];
}
