namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Suggests the correct name for a misspelt setting. Ignores case and separators.</summary>
internal static class Spelling
{
    // Two names also match if one name is a prefix of the other (such as DataDir and DataDirectory) and the prefix has
    // at least this many letters.
    private const int MinPrefixLength = 6;

    // A shorter name may have only one typing mistake.
    private const int MinLengthForTwoEdits = 7;

    /// <summary>
    /// Finds the setting whose flag is closest to a name; null if none is close. For an environment variable, pass
    /// the name without its prefix (such as <c>VECTRON_PD_</c>).
    /// </summary>
    public static Setting? FindSetting(string name)
    {
        var given = Normalized(name);
        return NodeSettings.All
            .Where(setting => IsCandidate(given, Normalized(setting.Flag)))
            .MinBy(setting => GetEditDistance(given, Normalized(setting.Flag)));
    }

    /// <summary>Whether two names differ by no more than a typing mistake or two.</summary>
    public static bool IsClose(string given, string known) => AreNormalizedClose(Normalized(given), Normalized(known));

    /// <summary>Like <see cref="IsClose"/>, for names that are already <see cref="Normalized"/>.</summary>
    public static bool AreNormalizedClose(string normalizedGiven, string normalizedKnown)
    {
        var maxEdits = normalizedKnown.Length >= MinLengthForTwoEdits ? 2 : 1;
        var lengthDifference = Math.Abs(normalizedGiven.Length - normalizedKnown.Length);
        if (lengthDifference > maxEdits)
        {
            return false;
        }

        // Each letter that the known name lacks needs an edit. Counting those is much cheaper than the distance.
        var foreignLetters = normalizedGiven.Count(letter => !normalizedKnown.Contains(letter));
        return foreignLetters <= maxEdits && GetEditDistance(normalizedGiven, normalizedKnown) <= maxEdits;
    }

    /// <summary>Returns only the letters and digits of a name, in upper case.</summary>
    public static string Normalized(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant();

    private static bool IsCandidate(string given, string known) =>
        AreNormalizedClose(given, known) || HasLongPrefix(given, prefix: known) || HasLongPrefix(known, prefix: given);

    private static bool HasLongPrefix(string name, string prefix) =>
        prefix.Length >= MinPrefixLength && name.StartsWith(prefix, StringComparison.Ordinal);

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
                    // One prefix is empty, so each letter of the other prefix needs an edit.
                    edits[i, j] = Math.Max(i, j);
                    continue;
                }

                var byInsertingOrDeleting = Math.Min(edits[i - 1, j], edits[i, j - 1]) + 1;
                var replacementCost = first[i - 1] == second[j - 1] ? 0 : 1;
                var byReplacing = edits[i - 1, j - 1] + replacementCost;
                edits[i, j] = Math.Min(byInsertingOrDeleting, byReplacing);

                if (AreLastTwoLettersSwapped(first.AsSpan(..i), second.AsSpan(..j)))
                {
                    var bySwapping = edits[i - 2, j - 2] + 1;
                    edits[i, j] = Math.Min(edits[i, j], bySwapping);
                }
            }
        }

        return edits[first.Length, second.Length];
    }

    private static bool AreLastTwoLettersSwapped(ReadOnlySpan<char> first, ReadOnlySpan<char> second)
    {
        if (first.Length < 2 || second.Length < 2)
        {
            return false;
        }

        return first[^1] == second[^2] && first[^2] == second[^1];
    }
}
