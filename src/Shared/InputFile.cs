namespace Vectron.PlacementDriver.Shared;

/// <summary>Reads the files of TLS and tokens, and explains two mistakes that .NET misreports.</summary>
internal static class InputFile
{
    /// <summary>What to say after the path of a folder. .NET would report missing permissions.</summary>
    public const string FolderProblem =
        "is a folder, not a file. Docker creates such a folder if the file that it should mount is missing";

    /// <summary>Returns a file's text.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string ReadText(string path)
    {
        ThrowIfMistaken(path);
        return File.ReadAllText(path);
    }

    /// <summary>Throws an <see cref="IOException"/> if <see cref="FindMistake"/> finds something.</summary>
    public static void ThrowIfMistaken(string path)
    {
        if (FindMistake("a setting", path) is { } mistake)
        {
            throw new IOException(mistake);
        }
    }

    /// <summary>Returns a message if the path is a folder's, or is a secret itself; otherwise null.</summary>
    /// <param name="setting">The option or variable. The message names it in place of a secret.</param>
    /// <param name="path">The value; null if none is given.</param>
    public static string? FindMistake(string setting, string? path)
    {
        if (path is null)
        {
            return null;
        }

        if (SecretText.IsInPlaceOfCredentialFile(path))
        {
            return $"{setting} {SecretText.PathAdvice}";
        }

        return Directory.Exists(path) ? $"{path} {FolderProblem}" : null;
    }
}
