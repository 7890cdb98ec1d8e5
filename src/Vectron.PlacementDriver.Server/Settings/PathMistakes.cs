using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Recognizes paths that are valid, but were written for a shell or for another program.</summary>
internal static partial class PathMistakes
{
    /// <summary>Says what a shell would have changed in a path, as in "has a comment"; null for nothing.</summary>
    public static string? FindShellSyntax(string path) => path switch
    {
        ['"' or '\'' or '`' or '\u201c' or '\u2018', ..] or [.., '"' or '\''] => "has quotes",
        ['~', ..] => "begins with ~",
        ['-', ..] => "looks like the next flag, as if the value were missing",
        _ when VariableRegex().IsMatch(path) => "has a variable",
        _ when CommentRegex().IsMatch(path) => "has a comment",
        _ when path != path.Trim() => "begins or ends with white space",
        _ => null,
    };

    /// <summary>Whether a path is a URL, <c>host:/path</c>, <c>user@host:path</c> or a Windows share.</summary>
    public static bool IsRemote(string path)
    {
        var isWindowsShare = path.StartsWith(@"\\", StringComparison.Ordinal) && !OperatingSystem.IsWindows();
        return isWindowsShare || RemoteRegex().IsMatch(path);
    }

    // $HOME, ${HOME}, $(HOME), %HOME% and {{ home }}.
    [GeneratedRegex(@"\$[A-Za-z_{(]|%[A-Za-z_]{3,}%|\{\{")]
    private static partial Regex VariableRegex();

    [GeneratedRegex(@"(^|\s)#")]
    private static partial Regex CommentRegex();

    // A single letter before the colon is a drive.
    [GeneratedRegex(@"^[^/\\]{2,}:/|^[^/\\@]+@[^/\\]+:")]
    private static partial Regex RemoteRegex();
}
