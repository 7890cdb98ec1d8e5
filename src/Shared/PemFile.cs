namespace Vectron.PlacementDriver.Shared;

/// <summary>Reads PEM files with certificates or keys.</summary>
internal static class PemFile
{
    /// <summary>
    /// Returns a file's text, with each byte order mark replaced by a line break. A certificate chain that was joined
    /// from several files may have such a mark before each part.
    /// </summary>
    public static string Read(string path) => InputFile.ReadText(path).Replace('\uFEFF', '\n');
}
