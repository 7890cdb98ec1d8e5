using System.Collections.Concurrent;
using System.Diagnostics;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>The released servers, each built from the Git history on first use.</summary>
internal static class ReleasedProgram
{
    private static readonly ConcurrentDictionary<Release, Task<string>> BuiltPaths = new();

    /// <summary>The release given in VECTRON_RELEASE, or the newest release if the variable is not set.</summary>
    public static Release Release { get; } =
        Environment.GetEnvironmentVariable("VECTRON_RELEASE") is { Length: > 0 } commit ? Release.Of(commit) : Release.Newest;

    /// <summary>Returns the path of the server's assembly, by default that of <see cref="Release"/>.</summary>
    public static Task<string> GetPathAsync(Release? release = null) =>
        BuiltPaths.GetOrAdd(release ?? Release, BuildAsync);

    private static async Task<string> BuildAsync(Release release)
    {
        var path = Path.Combine(Repository.Root, "tests", "scripts", "released.sh");
        using var script = Process.Start(new ProcessStartInfo(path, ["program", release.Commit])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var errors = script.StandardError.ReadToEndAsync();
        var folder = (await script.StandardOutput.ReadToEndAsync()).Trim();
        await script.WaitForExitAsync();
        script.ExitCode.Should().Be(0, "the released program should build: {0}", await errors);
        return Path.Combine(folder, "vectron-placementdriver.dll");
    }
}
