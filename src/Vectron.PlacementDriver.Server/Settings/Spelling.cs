namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Suggests the correct name for a misspelt setting. Ignores case and separators.</summary>
internal static class Spelling
{
    // Two names also match if one name is a prefix of the other (such as DataDir and DataDirectory) and the prefix has
    // at least this many letters.
    private const int MinPrefixLength = 6;

    /// <summary>
    /// Finds the setting whose flag is closest to a name; null if none is close. For an environment variable, pass
    /// the name without its prefix (such as <c>VECTRON_PD_</c>).
    /// </summary>
    public static Setting? FindSetting(string name)
    {
        var given = Normalized(name);
        var candidates = NodeSettings.All.Select(setting => (Setting: setting, Normalized: Normalized(setting.Flag)))
            .Where(known => IsClose(given, known.Normalized) || IsEitherPrefixOfOther(given, known.Normalized));
        return candidates.OrderBy(known => GetEditDistance(given, known.Normalized)).Select(known => known.Setting).FirstOrDefault();
    }

    /// <summary>Whether two names differ by no more than a typing mistake or two.</summary>
    public static bool IsClose(string given, string known)
    {
        var (first, second) = (Normalized(given), Normalized(known));
        var maxEdits = second.Length < 7 ? 1 : 2;
        return Math.Abs(first.Length - second.Length) <= maxEdits && GetEditDistance(first, second) <= maxEdits;
    }

    /// <summary>Returns only the letters and digits of a name, in upper case.</summary>
    public static string Normalized(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant();

    private static bool IsEitherPrefixOfOther(string first, string second) => Math.Min(first.Length, second.Length) >= MinPrefixLength
        && (first.StartsWith(second, StringComparison.Ordinal) || second.StartsWith(first, StringComparison.Ordinal));

    // The edit distance, in which swapping two neighbouring letters counts as one edit.
    private static int GetEditDistance(string first, string second)
    {
        // edits[i, j] is the distance between the prefixes first[..i] and second[..j].
        var edits = new int[first.Length + 1, second.Length + 1];
        for (var i = 0; i <= first.Length; i++)
        {
            for (var j = 0; j <= second.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    edits[i, j] = i + j;
                    continue;
                }

                var byInsertingOrDeleting = Math.Min(edits[i - 1, j], edits[i, j - 1]) + 1;
                var byReplacing = edits[i - 1, j - 1] + (first[i - 1] == second[j - 1] ? 0 : 1);
                edits[i, j] = Math.Min(byInsertingOrDeleting, byReplacing);

                var areSwapped = i > 1 && j > 1 && first[i - 1] == second[j - 2] && first[i - 2] == second[j - 1];
                if (areSwapped)
                {
                    edits[i, j] = Math.Min(edits[i, j], edits[i - 2, j - 2] + 1);
                }
            }
        }

        return edits[first.Length, second.Length];
    }
}
