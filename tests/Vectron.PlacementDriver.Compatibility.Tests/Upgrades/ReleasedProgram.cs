using System.Diagnostics;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>The released server, built from the Git history on first use.</summary>
internal static class ReleasedProgram
{
    private static readonly Lazy<Task<string>> BuiltPath = new(BuildAsync);

    /// <summary>The release given in VECTRON_RELEASE, or the newest release if the variable is not set.</summary>
    public static Release Release { get; } =
        Environment.GetEnvironmentVariable("VECTRON_RELEASE") is { Length: > 0 } commit ? Release.Of(commit) : Release.Newest;

    /// <summary>Returns the path of the released server's assembly.</summary>
    public static Task<string> GetPathAsync() => BuiltPath.Value;

    private static async Task<string> BuildAsync()
    {
        var path = Path.Combine(Repository.Root, "tests", "scripts", "released.sh");
        using var script = Process.Start(new ProcessStartInfo(path, ["program", Release.Commit])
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
