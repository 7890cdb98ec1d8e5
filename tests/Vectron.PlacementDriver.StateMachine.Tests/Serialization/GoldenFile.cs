using System.Text;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>
/// Compares output with golden files, which an earlier release wrote. Every later release must read and write the same
/// bytes. When a format gets a new version, add new golden files and keep the old ones, which must stay readable. To
/// generate the files, run the tests with VECTRON_GOLDEN_DIR set to this project's Golden folder.
/// </summary>
internal static class GoldenFile
{
    private static readonly string? OutputDirectory = Environment.GetEnvironmentVariable("VECTRON_GOLDEN_DIR");

    public static byte[] Read(string name) =>
        File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Golden", name));

    public static void ShouldEqual(string name, byte[] actual)
    {
        if (OutputDirectory is not null)
        {
            File.WriteAllBytes(Path.Combine(OutputDirectory, name), actual);
            return;
        }

        Encoding.UTF8.GetString(actual).Should().Be(
            Encoding.UTF8.GetString(Read(name)), "the persisted format must not change (see Golden/{0})", name);
    }
}
