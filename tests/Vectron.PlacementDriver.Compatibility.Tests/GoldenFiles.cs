namespace Vectron.PlacementDriver.Compatibility.Tests;

/// <summary>
/// Locates the recorded behaviour of the releases. The files are recorded only by a build of the released commit:
/// <c>tests/released.sh record</c> runs these tests in that build, with VECTRON_GOLDEN_DIR set to the output folder.
/// </summary>
internal static class GoldenFiles
{
    private static readonly string? RecordTo = Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR");

    /// <summary>Whether the files are written instead of compared.</summary>
    public static bool Recording => RecordTo is not null;

    public static string PathOf(string name) => Path.Combine(RecordTo ?? Path.Combine(AppContext.BaseDirectory, "Golden"), name);
}
