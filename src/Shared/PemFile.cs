namespace Vectron.PlacementDriver.Shared;

/// <summary>Reads certificates and keys as people save them.</summary>
internal static class PemFile
{
    /// <summary>Returns a file's text. A chain that was joined from several files may have a byte order mark before each part.</summary>
    public static string Read(string path) => File.ReadAllText(path).Replace('\uFEFF', '\n');
}
