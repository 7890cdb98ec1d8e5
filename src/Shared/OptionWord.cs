namespace Vectron.PlacementDriver.Shared;

/// <summary>Recognizes the words of a command line that are meant as options, and so must not become values.</summary>
internal static class OptionWord
{
    /// <summary>Whether a word is two dashes and a letter, or a known option with one dash, and has no spaces.</summary>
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
            ['-', '-', var first, ..] => char.IsLetter(first),
            ['-', ..] => knownNames.Contains(GetName(word)[1..], StringComparer.Ordinal),
            _ => false,
        };
    }

    /// <summary>Returns a word without its attached value, which may be a secret.</summary>
    public static string GetName(string word) => word.Split('=', ':')[0];
}
