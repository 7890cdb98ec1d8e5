namespace Vectron.PlacementDriver.Compatibility.Tests;

/// <summary>
/// Locates the golden files, which record how each release behaves. Only a build of the released commit writes them:
/// <c>tests/released.sh record</c> runs these tests in that build, with VECTRON_GOLDEN_DIR set to the output folder.
/// </summary>
internal static class GoldenFiles
{
    private static readonly string? OutputDirectory = Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR");

    /// <summary>Whether the files are written instead of compared.</summary>
    public static bool IsRecording => OutputDirectory is not null;

    public static string GetPath(string name) => Path.Combine(OutputDirectory ?? Path.Combine(AppContext.BaseDirectory, "Golden"), name);
}
