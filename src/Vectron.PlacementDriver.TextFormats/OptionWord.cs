using System.Globalization;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>Recognizes the words of a command line that are meant as options, and so must not become values.</summary>
public static class OptionWord
{
    /// <summary>
    /// Whether a word without spaces is two dashes and a letter, or a known option with wrong dashes, such as
    /// <c>-dry-run</c> or <c>-Dryrun</c>.
    /// </summary>
    /// <param name="word">The word as it was typed.</param>
    /// <param name="knownNames">The names of the program's options, without dashes.</param>
    public static bool Matches(string word, IEnumerable<string> knownNames)
    {
        if (word.Any(char.IsWhiteSpace))
        {
            return false;
        }

        return word switch
        {
            ['-', '-', var first, ..] when char.IsLetter(first) => true,
            [var first, ..] when IsDash(first) => knownNames.Any(name => IsSpellingOf(name, GetName(word))),
            _ => false,
        };
    }

    /// <summary>Returns a word without its attached value, which may be a secret.</summary>
    public static string GetName(string word) => word.Split('=', ':')[0];

    /// <summary>Whether a character is any dash. Word processors turn two hyphens into one long dash.</summary>
    public static bool IsDash(char character) => char.GetUnicodeCategory(character) == UnicodeCategory.DashPunctuation;

    // The letter case matters only in a name of one letter.
    private static bool IsSpellingOf(string name, string word) => RemoveDashes(name).Equals(
        RemoveDashes(word), name.Length > 1 ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);

    private static string RemoveDashes(string word) => string.Concat(word.Where(character => !IsDash(character)));
}
