namespace Vectron.PlacementDriver.Compatibility.Tests;

/// <summary>
/// What the released programs did, said and offered. Recorded by a build of the released commit, never by this one:
/// <c>tests/released.sh record</c> runs these tests there, with VECTRON_GOLDEN_DIR naming the folder to write to.
/// </summary>
internal static class GoldenFiles
{
    private static readonly string? RecordTo = Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR");

    /// <summary>Whether the files are written instead of compared.</summary>
    public static bool Recording => RecordTo is not null;

    public static string PathOf(string name) => Path.Combine(RecordTo ?? Path.Combine(AppContext.BaseDirectory, "Golden"), name);
}
