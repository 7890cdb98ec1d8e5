using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>Keeps passwords in URLs out of messages. <c>InputFile</c> has the rule for paths.</summary>
public static partial class SecretText
{
    /// <summary>Stands for a value that is not shown.</summary>
    public const string Placeholder = "(hidden)";

    /// <summary>Hides the password of each URL in a text. Returns the same instance if there is none.</summary>
    public static string HidePasswords(string text) =>
        text.Contains('@', StringComparison.Ordinal) ? PasswordRegex().Replace(text, "${user}***@") : text;

    /// <summary>Hides the password of one address or URL, which need not have a scheme.</summary>
    public static string HideAddressPassword(string address)
    {
        const string Scheme = "http://";
        return HidePasswords(Scheme + address)[Scheme.Length..];
    }

    // The user's name follows "://", or the ":/" that is left of it once a URL is read as a path.
    [GeneratedRegex(@"(?<user>://?[^\s/:]*:)(?!//)\S+@", RegexOptions.ExplicitCapture)]
    private static partial Regex PasswordRegex();
}
