using System.Text;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// A golden file with sorted "name: description" lines for one part of the public interface. A build may add lines, but
/// must not remove or change any that a release had.
/// </summary>
internal static class SurfaceFile
{
    private const string Separator = ": ";

    /// <summary>Checks that this build still offers everything that each release offered.</summary>
    public static void ShouldStillOffer(string name, IEnumerable<(string Name, string Is)> offered)
    {
        var all = offered.ToArray();
        Assert.All(Release.Checked, release => ShouldStillOffer(release, name, all));
    }

    /// <summary>
    /// Checks that this build still offers everything that one release offered, or records that release's golden file.
    /// </summary>
    /// <param name="release">The release.</param>
    /// <param name="name">The file's name without extension.</param>
    /// <param name="offered"> Names and their descriptions. A name may appear several times with different
    /// descriptions. </param>
    public static void ShouldStillOffer(Release release, string name, IEnumerable<(string Name, string Is)> offered)
    {
        var lines = offered.Select(item => $"{item.Name}{Separator}{item.Is}").Distinct().Order(StringComparer.Ordinal).ToArray();
        Assert.NotEmpty(lines);
        var path = release.PathOf($"surface/{name}.txt");
        if (GoldenFiles.Recording)
        {
            _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, string.Join('\n', lines) + "\n");
            return;
        }

        var differences = Compare(File.ReadAllLines(path), lines);
        Assert.True(differences.Length == 0, $"""
            The released interface has changed (Golden/{release.Commit}/surface/{name}.txt):
            {differences}
            Programs and scripts written against the release rely on it. Restore it, and add the new behaviour under a new name.
            """);
    }

    /// <summary>Returns one line for each removed or changed item, or an empty string.</summary>
    public static string Compare(IEnumerable<string> released, IReadOnlyCollection<string> offered)
    {
        var offeredLines = offered.ToHashSet(StringComparer.Ordinal);
        var byName = offered.ToLookup(NameOf, StringComparer.Ordinal);
        var text = new StringBuilder();
        foreach (var line in released.Where(line => !offeredLines.Contains(line)))
        {
            var name = NameOf(line);
            _ = byName[name].Any()
                ? text.Append("  changed: ").Append(line).Append("  is now  ").AppendJoin(" | ", byName[name].Select(other => other[(name.Length + Separator.Length)..])).Append('\n')
                : text.Append("  removed: ").Append(line).Append('\n');
        }

        return text.ToString();
    }

    private static string NameOf(string line) => line[..line.IndexOf(Separator, StringComparison.Ordinal)];
}
