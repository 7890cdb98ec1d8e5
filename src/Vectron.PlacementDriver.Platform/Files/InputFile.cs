namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>
/// Checks the paths of credentials: the files of TLS and tokens. Such a path is never shown if it names no file,
/// because people give the secret itself by mistake.
/// </summary>
public static class InputFile
{
    /// <summary>What to say after the path of a folder. .NET would report missing permissions.</summary>
    public const string FolderProblem =
        "is a folder, not a file. Docker creates such a folder if the file that it should mount is missing";

    /// <summary>What to say after the name of a setting whose value names no file.</summary>
    public const string MissingProblem = "takes a file's path, but no such file exists, or its folder is closed to "
        + "this user. The value is not shown, because it may be a secret";

    /// <summary>Throws an <see cref="IOException"/> if <see cref="FindMistake"/> finds something.</summary>
    public static void ThrowIfMistaken(string setting, string? path)
    {
        if (FindMistake(setting, path) is { } mistake)
        {
            throw new IOException(mistake);
        }
    }

    /// <summary>Returns a message if the path names a folder or nothing; otherwise null.</summary>
    /// <param name="setting">The option or variable. The message names it in place of a secret.</param>
    /// <param name="path">The value; null if none is given.</param>
    public static string? FindMistake(string setting, string? path)
    {
        if (path is null || File.Exists(path))
        {
            return null;
        }

        return Directory.Exists(path) ? $"{path} {FolderProblem}" : $"{setting} {MissingProblem}";
    }
}
