using System.IO.Compression;

namespace Vectron.PlacementDriver.Compatibility.Tests;

/// <summary>
/// Locates the golden files, which record how each release behaves. Only a build of the released commit writes them:
/// <c>tests/scripts/released.sh record</c> runs these tests in that build, with VECTRON_GOLDEN_DIR set to the output
/// folder.
/// </summary>
internal static class GoldenFiles
{
    private const int MaxPlainTextLength = 32 * 1024;

    private static readonly string? OutputDirectory = Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR");

    /// <summary>Whether the files are written instead of compared.</summary>
    public static bool IsRecording => OutputDirectory is not null;

    public static string GetPath(string name) => Path.Combine(OutputDirectory ?? Path.Combine(AppContext.BaseDirectory, "Golden"), name);

    /// <summary>Writes a text file. A long text is compressed, and ".gz" is appended to its path.</summary>
    public static void WriteText(string path, string text)
    {
        if (text.Length <= MaxPlainTextLength)
        {
            File.WriteAllText(path, text);
            return;
        }

        using var writer = new StreamWriter(new GZipStream(File.Create($"{path}.gz"), CompressionLevel.SmallestSize));
        writer.Write(text);
    }

    /// <summary>Reads a file that <see cref="WriteText"/> wrote.</summary>
    public static string ReadText(string path)
    {
        if (!File.Exists($"{path}.gz"))
        {
            return File.ReadAllText(path);
        }

        using var reader = new StreamReader(new GZipStream(File.OpenRead($"{path}.gz"), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }
}
