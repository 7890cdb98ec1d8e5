using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Shared;

/// <summary>Recognizes keys, tokens and passwords in settings, so that no message repeats them.</summary>
internal static partial class SecretText
{
    /// <summary>Stands for a value that is not shown.</summary>
    public const string Placeholder = "(hidden)";

    /// <summary>What to say, after the setting's name, if a secret stands in place of its path.</summary>
    public const string PathAdvice = "takes a file's path, but its value names no file and looks like a key or a "
        + "token, so it is not shown. Save the secret in a file, and give that file's path";

    private const int MinEncodedLength = 32;
    private const int MinRevealingLength = 8;

    /// <summary>Whether a value is PEM text, or has a long word in base64 that is no ordinary name.</summary>
    public static bool IsKeyOrToken(string value) => IsPem(value) || FindEncodedWords(value).Any(IsRandom);

    /// <summary>Whether a value that should be a path names nothing, and looks like a secret.</summary>
    public static bool IsInPlaceOfPath(string value)
    {
        var hasInnerLineBreak = value.AsSpan().Trim().ContainsAny('\n', '\r');
        return (hasInnerLineBreak || IsKeyOrToken(value)) && !Path.Exists(value);
    }

    /// <summary>
    /// Like <see cref="IsInPlaceOfPath"/>, for the files of TLS and tokens. A secret is likely there, so long ordinary
    /// names count too: a passphrase looks just like them.
    /// </summary>
    public static bool IsInPlaceOfCredentialFile(string value) =>
        IsInPlaceOfPath(value) || (FindEncodedWords(value).Any() && !Path.Exists(value));

    /// <summary>Whether a message repeats any part of a secret that was given as a path.</summary>
    public static bool IsRevealedBy(string message, string path)
    {
        var parts = path.Split(['/', '\n', '\r']).Where(part => part.Length >= MinRevealingLength).Append(path);
        return IsInPlaceOfPath(path) && parts.Any(part => message.Contains(part, StringComparison.Ordinal));
    }

    /// <summary>Hides the password of each URL in a text. Returns the same instance if there is none.</summary>
    public static string HidePasswords(string text) =>
        text.Contains('@', StringComparison.Ordinal) ? PasswordRegex().Replace(text, "${user}***@") : text;

    /// <summary>Hides the password of one address or URL, which need not have a scheme.</summary>
    public static string HideAddressPassword(string address)
    {
        const string Scheme = "http://";
        return HidePasswords(Scheme + address)[Scheme.Length..];
    }

    private static bool IsPem(string value) => value.Contains("-----BEGIN", StringComparison.Ordinal);

    // An environment file may leave quotes and a comment, and the base64 tool breaks its lines.
    private static IEnumerable<string> FindEncodedWords(string value) => value.ReplaceLineEndings("")
        .Split([' ', '\t', '"', '\''])
        .Where(word => word.Length >= MinEncodedLength && (IsBase64(word) || IsUrlSafeBase64(word)));

    // Some tokens are a prefix and a UUID, whose short groups may all look ordinary.
    private static bool IsRandom(string word) =>
        UuidRegex().IsMatch(word) || !word.Split('/', '-', '_').All(IsOrdinaryName);

    // Random text switches often between the cases, or between letters and digits.
    private static bool IsOrdinaryName(string part) =>
        (part.Length < MinEncodedLength && OneCaseRegex().IsMatch(part)) || CapitalizedWordsRegex().IsMatch(part);

    // An absolute path or a long number is no token.
    private static bool IsBase64(string text) => !text.StartsWith('/')
        && text.Any(char.IsAsciiLetter)
        && text.All(character => char.IsAsciiLetterOrDigit(character) || character is '+' or '/' or '=');

    // Ordinary names have hyphens and underscores too, but seldom both cases and digits as well.
    private static bool IsUrlSafeBase64(string text) =>
        text.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '=')
        && text.Any(char.IsAsciiLetterUpper) && text.Any(char.IsAsciiLetterLower) && text.Any(char.IsAsciiDigit);

    [GeneratedRegex("[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}", RegexOptions.ExplicitCapture)]
    private static partial Regex UuidRegex();

    // Such as node1, s3bucket and 20270104T120000Z.
    [GeneratedRegex(@"^(([0-9]*[a-z]*){2}|([0-9]*[A-Z]*){2})\z", RegexOptions.ExplicitCapture)]
    private static partial Regex OneCaseRegex();

    // Such as Backup2, weeklyBackup, MyCluster, PostgreSQL, VectronPDBackup and Backup20270104T120000Z.
    [GeneratedRegex(
        @"^([a-z]*|[A-Z]{2}|[0-9]+)(([A-Z][a-z]{2,}|Of|To|In|On|At|My)[0-9]*)+"
            + @"([A-Z]{2,3}|[A-Z]{3}[a-z]{3,}[0-9]*|T[0-9]{4,}Z?)?\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex CapitalizedWordsRegex();

    // The user's name follows "://", or the ":/" that is left of it once a URL is read as a path.
    [GeneratedRegex(@"(?<user>://?[^\s/:]*:)(?!//)\S+@", RegexOptions.ExplicitCapture)]
    private static partial Regex PasswordRegex();
}
