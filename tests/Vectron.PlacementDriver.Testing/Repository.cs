using System.Runtime.CompilerServices;

namespace Vectron.PlacementDriver.Testing;

/// <summary>The checkout that these tests were built from.</summary>
public static class Repository
{
    public const string ProjectPrefix = "Vectron.PlacementDriver.";

    public static string Root { get; } = FindRoot();

    /// <summary>The hand-written C# files in a top-level folder, sorted by path.</summary>
    public static IReadOnlyList<string> GetCSharpFiles(string folder) => GetFiles(folder, "*.cs");

    /// <summary>The files in a top-level folder, sorted by path, excluding build output and packages.</summary>
    public static IReadOnlyList<string> GetFiles(string folder, string pattern) =>
    [
        .. Directory.EnumerateFiles(Path.Combine(Root, folder), pattern, SearchOption.AllDirectories)
            .Where(path => !IsBuildOutput(path))
            .Order(StringComparer.Ordinal),
    ];

    public static string GetRelativePath(string path) => Path.GetRelativePath(Root, path);

    private static bool IsBuildOutput(string path)
    {
        var parts = GetRelativePath(path).Split(Path.DirectorySeparatorChar);
        return parts.Contains("bin") || parts.Contains("obj") || parts.Contains("node_modules");
    }

    private static string FindRoot([CallerFilePath] string thisFile = "")
    {
        var start = File.Exists(thisFile) ? Path.GetDirectoryName(thisFile) : AppContext.BaseDirectory;
        for (var folder = new DirectoryInfo(start!); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Vectron.PlacementDriver.sln")))
            {
                return folder.FullName;
            }
        }

        throw new InvalidOperationException($"no Vectron.PlacementDriver.sln above {start}");
    }
}
